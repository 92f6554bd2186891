package io.ec2cluster.rds.internal.haproxy;

import com.google.common.io.BaseEncoding;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/**
 * A check for MySQL and MariaDB. It logs in without a password and accepts every answer, even
 * "access denied", so the user needs no account.
 *
 * <p>A server blocks a host after 100 connections in a row that end before the login ({@code
 * max_connect_errors}; MySQL Reference Manual, "Host 'host_name' is blocked"). A bare connection
 * counts, and so does HAProxy's {@code mysql-check} without a user. A refused login does not count.
 */
final class MySqlCheck {
  /** The protocol of version 4.1, with long passwords, secure authentication and plugins. */
  private static final byte[] CAPABILITIES = {0x01, (byte) 0x82, 0x08, 0x00};

  private static final byte[] LARGEST_PACKET = {0x00, 0x00, 0x00, 0x01};
  private static final int UTF8 = 0x21;
  private static final int RESERVED = 23;
  private static final String PLUGIN = "mysql_native_password";

  /**
   * No password, once more: the answer if the server wants another plugin. It is always sent,
   * because HAProxy's steps cannot depend on what was received.
   */
  private static final byte[] NO_PASSWORD = {0x00, 0x00, 0x00, 0x03};

  private MySqlCheck() {}

  /**
   * The lines for a proxy. A server that blocks this host, or has no free connection, sends no
   * greeting.
   */
  static String lines(String user) {
    return """
    option tcp-check
        tcp-check connect
        tcp-check expect rbinary ^.{8}0A
        tcp-check send-binary %s
        tcp-check expect rbinary ^.{6}0[2-4]\
    """
        .formatted(BaseEncoding.base16().encode(login(user)));
  }

  /** The packets of a login (MySQL Internals, "Protocol::HandshakeResponse41"). */
  private static byte[] login(String user) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    body.writeBytes(CAPABILITIES);
    body.writeBytes(LARGEST_PACKET);
    body.write(UTF8);
    body.writeBytes(new byte[RESERVED]);
    body.writeBytes(user.getBytes(StandardCharsets.US_ASCII));
    body.write(0);
    body.write(0);
    body.writeBytes(PLUGIN.getBytes(StandardCharsets.US_ASCII));
    body.write(0);
    ByteArrayOutputStream packets = new ByteArrayOutputStream();
    packets.writeBytes(new byte[] {(byte) body.size(), 0x00, 0x00, 0x01});
    packets.writeBytes(body.toByteArray());
    packets.writeBytes(NO_PASSWORD);
    return packets.toByteArray();
  }
}
