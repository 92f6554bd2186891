package io.ec2cluster.etcd.internal.commands;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.etcd.internal.node.Node;
import io.ec2cluster.etcd.internal.settings.ClusterCertificate;
import io.ec2cluster.internal.commands.certificates.CertificateOperations;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.os.tls.NodeCertificate;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Renews this node's certificate from the cluster's authority. A problem is kept in etcd, where
 * {@code etcd status} finds it from any machine. Nothing is written while there is none.
 */
final class CertificateThread implements AutoCloseable {
  private static final String KEY = "ec2cluster/certificate-problem/";
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final OperationContext context;
  private final Optional<NodeCertificate> wanted;
  private Optional<Thread> thread = Optional.empty();

  /** What etcd is known to hold: the problem, or an empty text. */
  private Optional<String> reported = Optional.empty();

  /** Gets the node a certificate if it needs one. Call this before etcd is started or called. */
  CertificateThread(OperationContext context) throws InterruptedException {
    this.context = context;
    this.wanted = new ClusterCertificate(context).find();
    if (wanted.isPresent()) {
      wanted.get().provide(context.progress());
    }
  }

  /** The problems that these members have reported. */
  static List<String> problems(EtcdApi cluster, List<String> members) throws InterruptedException {
    List<String> found = new ArrayList<>();
    try {
      for (String member : members) {
        cluster.get(KEY + member).ifPresent(problem -> found.add(member + ": " + problem));
      }
    } catch (EnvironmentException unread) {
      found.add("it is not known whether the certificates are renewed: " + unread.getMessage());
    }
    return found;
  }

  void start(Node node) {
    GroupMember self = node.group().self();
    EtcdApi member = node.access().at(self.clientUrl());
    thread =
        wanted.map(
            own ->
                DaemonThreads.start("etcd-certificate", () -> run(own, member, KEY + self.name())));
  }

  private void run(NodeCertificate certificate, EtcdApi member, String key)
      throws InterruptedException {
    for (long round = 0; ; round++) {
      if (round % CertificateOperations.INTERVAL.dividedBy(REPORT_INTERVAL) == 0) {
        renew(certificate);
        // A restored snapshot may have brought another text.
        reported = Optional.empty();
      }
      context.time().sleep(REPORT_INTERVAL);
      report(certificate, member, key);
    }
  }

  private void renew(NodeCertificate certificate) throws InterruptedException {
    try {
      certificate.renew(false, context.progress()::progress);
    } catch (UsageException | EnvironmentException failed) {
      context.progress().progress("etcd keeps the certificate that it has: " + failed.getMessage());
    }
  }

  private void report(NodeCertificate certificate, EtcdApi member, String key)
      throws InterruptedException {
    try {
      Optional<String> problem = certificate.health().problem();
      Optional<String> text = Optional.of(problem.orElse(""));
      if (!text.equals(reported)) {
        store(member, key, problem);
        reported = text;
      }
    } catch (UsageException | EnvironmentException | DeadlineException notServing) {
      reported = Optional.empty();
    }
  }

  private static void store(EtcdApi member, String key, Optional<String> problem)
      throws InterruptedException {
    if (member.get(key).equals(problem)) {
      return;
    }
    if (problem.isPresent()) {
      member.put(key, problem.get());
    } else {
      member.delete(key);
    }
  }

  @Override
  public void close() {
    thread.ifPresent(
        own -> {
          own.interrupt();
          Uninterruptibles.joinUninterruptibly(own, STOP_TIMEOUT);
        });
  }
}
