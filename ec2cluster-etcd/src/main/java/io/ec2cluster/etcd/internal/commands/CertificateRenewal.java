package io.ec2cluster.etcd.internal.commands;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.node.Node;
import io.ec2cluster.internal.commands.certificates.CertificateOperations;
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
final class CertificateRenewal {
  private static final String KEY = "ec2cluster/certificate-problem/";
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

  private final OperationContext context;
  private final NodeCertificate certificate;
  private final EtcdApi member;
  private final String key;

  /** What etcd is known to hold: the problem, or an empty text. */
  private Optional<String> reported = Optional.empty();

  CertificateRenewal(OperationContext context, NodeCertificate certificate, Node node) {
    this.context = context;
    this.certificate = certificate;
    this.member = node.access().at(node.self().clientUrl());
    this.key = KEY + node.self().name();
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

  /** Runs until it is interrupted. */
  void run() throws InterruptedException {
    for (long round = 0; ; round++) {
      if (round % CertificateOperations.INTERVAL.dividedBy(REPORT_INTERVAL) == 0) {
        renew();
        // A restored snapshot may have brought another text.
        reported = Optional.empty();
      }
      context.time().sleep(REPORT_INTERVAL);
      report();
    }
  }

  private void renew() throws InterruptedException {
    try {
      certificate.renew(false, context.progress()::progress);
    } catch (UsageException | EnvironmentException failed) {
      context.progress().progress("etcd keeps the certificate that it has: " + failed.getMessage());
    }
  }

  private void report() throws InterruptedException {
    try {
      Optional<String> problem = certificate.health().problem();
      Optional<String> text = Optional.of(problem.orElse(""));
      if (!text.equals(reported)) {
        member.keep(key, problem);
        reported = text;
      }
    } catch (UsageException | EnvironmentException | DeadlineException notServing) {
      reported = Optional.empty();
    }
  }
}
