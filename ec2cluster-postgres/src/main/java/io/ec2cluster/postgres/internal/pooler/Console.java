package io.ec2cluster.postgres.internal.pooler;

import io.ec2cluster.config.Secret;
import io.ec2cluster.postgres.internal.connection.TlsOptions;
import java.util.Optional;

/**
 * Where and as whom psql logs in to a PgBouncer.
 *
 * @param host an address, or the folder of a socket
 */
record Console(String host, String user, Optional<Secret> password, TlsOptions tls) {
  Console(String host, String user, Optional<Secret> password) {
    this(host, user, password, TlsOptions.DEFAULT);
  }
}
