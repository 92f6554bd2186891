package io.ec2cluster.postgres.internal.connection;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How a connection uses TLS (libpq's documentation, "SSL Support").
 *
 * @param sslmode libpq's sslmode; by default prefer
 * @param sslrootcert the authorities by which the server is verified; by default the driver's
 */
public record TlsOptions(Optional<String> sslmode, Optional<Path> sslrootcert) {
  public static final TlsOptions DEFAULT = new TlsOptions(Optional.empty(), Optional.empty());

  /** Accepts a server whose certificate one of these authorities has signed, for whatever name. */
  public static TlsOptions trusting(Path authorities) {
    return new TlsOptions(Optional.of("verify-ca"), Optional.of(authorities));
  }

  public boolean verifies() {
    return sslmode.filter(mode -> mode.startsWith("verify-")).isPresent();
  }

  public boolean refusesPlainText() {
    return verifies() || sslmode.equals(Optional.of("require"));
  }

  /** The parameters of a connection string. */
  public Map<String, String> parameters() {
    Map<String, String> parameters = new LinkedHashMap<>();
    sslmode.ifPresent(mode -> parameters.put("sslmode", mode));
    sslrootcert.ifPresent(file -> parameters.put("sslrootcert", file.toString()));
    return parameters;
  }
}
