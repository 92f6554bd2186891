package io.ec2cluster.etcd.internal.tls;

import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.tls.PemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The TLS context with which ec2cluster calls members. The configured files are read again when
 * they change. If they cannot be used, for example in the middle of a renewal, the previous context
 * stays. Safe for use by several threads.
 */
public final class TlsContext {
  private static final Duration DAY = Duration.ofDays(1);

  private final TlsSettings settings;
  private final Optional<String> self;
  private final Time time;
  private final Consumer<String> reporter;
  private List<String> fingerprints;
  private SSLContext context;
  private long lastWarned;

  /**
   * Reads the files.
   *
   * @param self this node's address, if it should be a member; its certificates must then be valid
   *     for that
   * @param reporter receives the certificates that expire soon, once a day, and the files that
   *     cannot be used
   * @throws UsageException if a file cannot be used; the message has all problems
   */
  public TlsContext(
      TlsSettings settings, Optional<String> self, Time time, Consumer<String> reporter) {
    this.settings = settings;
    this.self = self;
    this.time = time;
    this.reporter = reporter;
    this.fingerprints = fingerprints();
    this.context = read();
    warnOfExpiry();
  }

  /** The present context; another object after a file has changed. */
  public synchronized SSLContext current() {
    List<String> now = fingerprints();
    if (!now.equals(fingerprints)) {
      fingerprints = now;
      renew();
    }
    if (time.nanos() - lastWarned >= DAY.toNanos()) {
      warnOfExpiry();
    }
    return context;
  }

  /** Whether the certificate that is shown to members has a common name. */
  public boolean namesSomebody() {
    TlsFiles files = TlsFiles.client(settings);
    return new PemFile(files.certSetting(), files.cert())
        .certificates().stream()
            .limit(1)
            .anyMatch(leaf -> leaf.getSubjectX500Principal().getName().matches("(.*[,+])?CN=.*"));
  }

  private static List<TlsFiles> sides(TlsSettings settings) {
    return List.of(TlsFiles.client(settings), TlsFiles.peer(settings));
  }

  private void renew() {
    try {
      context = read();
      reporter.accept("the certificates have changed: reloaded");
      warnOfExpiry();
    } catch (UsageException unusable) {
      reporter.accept(
          "the certificates have changed and cannot be used, the earlier ones still are: "
              + unusable.getMessage());
    }
  }

  private SSLContext read() {
    Set<String> problems = new LinkedHashSet<>();
    List<TlsMaterial> materials = new ArrayList<>();
    for (TlsFiles side : sides(settings)) {
      try {
        TlsMaterial material = TlsMaterial.read(side);
        materials.add(material);
        problems.addAll(problems(new TlsCheck(side, material, time.now())));
      } catch (UsageException unusable) {
        problems.add(String.valueOf(unusable.getMessage()));
      }
    }
    if (!problems.isEmpty()) {
      throw new UsageException(String.join("\n", problems));
    }
    return context(materials.get(0));
  }

  private List<String> problems(TlsCheck check) {
    List<String> found = new ArrayList<>();
    check.pair().ifPresent(found::add);
    self.ifPresent(host -> found.addAll(check.certificate(host)));
    return found;
  }

  private SSLContext context(TlsMaterial material) {
    try {
      SSLContext made = SSLContext.getInstance("TLS");
      X509ExtendedTrustManager ordinary = material.trust();
      TrustManager trust =
          self.<TrustManager>map(own -> new MemberTrustManager(ordinary, own)).orElse(ordinary);
      made.init(material.keyManagers(), new TrustManager[] {trust}, null);
      return made;
    } catch (GeneralSecurityException unusable) {
      throw new UsageException(
          "etcd: tls: the certificates cannot be used: " + unusable.getMessage(), unusable);
    }
  }

  private void warnOfExpiry() {
    lastWarned = time.nanos();
    endings(settings, time.now()).forEach(reporter);
  }

  /** The configured certificates that expire within 14 days, including those of the authorities. */
  public static Set<String> endings(TlsSettings settings, Instant now) {
    Set<String> endings = new LinkedHashSet<>();
    for (TlsFiles side : sides(settings)) {
      try {
        endings.addAll(new TlsCheck(side, TlsMaterial.read(side), now).expiring());
      } catch (UsageException unusable) {
        endings.add(String.valueOf(unusable.getMessage()));
      }
    }
    return endings;
  }

  /** Values that change when a file does. Links are followed. */
  private List<String> fingerprints() {
    List<String> found = new ArrayList<>();
    for (TlsFiles side : sides(settings)) {
      side.all().forEach(file -> found.add(fingerprint(file)));
    }
    return found;
  }

  private static String fingerprint(Path file) {
    try {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return "%s %s %s"
          .formatted(attributes.lastModifiedTime(), attributes.size(), attributes.fileKey());
    } catch (IOException unreadable) {
      return "unreadable";
    }
  }
}
