package io.ec2cluster.rds.internal.haproxy;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The door of a MySQL server that knows no user: greeting, login, "access denied". Connections that
 * end before the login are counted, and after three of them nobody is let in any more (MySQL
 * Reference Manual, {@code max_connect_errors}; there it is 100).
 */
final class MySqlLoginStandIn implements AutoCloseable {
  private static final int MOST_ERRORS = 3;
  private static final byte[] SCRAMBLE = "abcdefghijklmnopqrst".getBytes(StandardCharsets.US_ASCII);

  private final ServerSocket door;
  private final boolean otherPlugin;
  private final AtomicInteger errors = new AtomicInteger();
  private final Semaphore served = new Semaphore(0);

  private MySqlLoginStandIn(ServerSocket door, boolean otherPlugin) {
    this.door = door;
    this.otherPlugin = otherPlugin;
  }

  /** Opens one, which may want another plugin for authentication than the client's. */
  static MySqlLoginStandIn open(boolean otherPlugin) throws IOException {
    MySqlLoginStandIn opened =
        new MySqlLoginStandIn(
            new ServerSocket(0, 50, InetAddress.getLoopbackAddress()), otherPlugin);
    Thread thread = new Thread(opened::serve, "door of MySQL");
    thread.setDaemon(true);
    thread.start();
    return opened;
  }

  int port() {
    return door.getLocalPort();
  }

  /** Waits until as many more have come, and were refused or have gone. */
  void awaitClients(int count) throws InterruptedException {
    served.acquire(count);
  }

  boolean isBlocked() {
    return errors.get() >= MOST_ERRORS;
  }

  private void serve() {
    while (!door.isClosed()) {
      try (Socket client = door.accept()) {
        answer(client);
      } catch (EOFException early) {
        errors.incrementAndGet();
      } catch (IOException gone) {
        // A reset, or the test is over.
      }
      served.release();
    }
  }

  private void answer(Socket client) throws IOException {
    OutputStream out = client.getOutputStream();
    DataInputStream in = new DataInputStream(client.getInputStream());
    if (isBlocked()) {
      out.write(packet(0, error(1129, "Host '127.0.0.1' is blocked")));
      return;
    }
    out.write(packet(0, greeting()));
    String login = new String(read(in, 1), StandardCharsets.ISO_8859_1);
    int next = 2;
    if (otherPlugin) {
      ByteArrayOutputStream change = new ByteArrayOutputStream();
      change.write(0xfe);
      change.writeBytes("caching_sha2_password\0".getBytes(StandardCharsets.US_ASCII));
      change.writeBytes(SCRAMBLE);
      change.write(0);
      out.write(packet(next, change.toByteArray()));
      read(in, next + 1);
      next += 2;
    }
    // The name stands behind 32 bytes and ends with a zero.
    String user = login.substring(32, login.indexOf('\0', 32));
    out.write(packet(next, error(1045, "#28000Access denied for user '" + user + "'")));
  }

  private static byte[] read(DataInputStream in, int sequence) throws IOException {
    int length = in.readUnsignedByte() | in.readUnsignedByte() << 8 | in.readUnsignedByte() << 16;
    if (in.readUnsignedByte() != sequence) {
      throw new EOFException("packets out of order");
    }
    byte[] body = new byte[length];
    in.readFully(body);
    return body;
  }

  private static byte[] greeting() {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    body.write(10);
    body.writeBytes("8.0.36\0".getBytes(StandardCharsets.US_ASCII));
    body.writeBytes(new byte[] {1, 0, 0, 0});
    body.write(SCRAMBLE, 0, 8);
    body.writeBytes(new byte[] {0, (byte) 0xff, (byte) 0xff, 0x21, 2, 0, (byte) 0xff, (byte) 0xdf});
    body.write(SCRAMBLE.length + 1);
    body.writeBytes(new byte[10]);
    body.write(SCRAMBLE, 8, 12);
    body.writeBytes("\0caching_sha2_password\0".getBytes(StandardCharsets.US_ASCII));
    return body.toByteArray();
  }

  private static byte[] error(int code, String message) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    body.writeBytes(new byte[] {(byte) 0xff, (byte) code, (byte) (code >> 8)});
    body.writeBytes(message.getBytes(StandardCharsets.US_ASCII));
    return body.toByteArray();
  }

  private static byte[] packet(int sequence, byte[] body) {
    ByteArrayOutputStream packet = new ByteArrayOutputStream();
    packet.writeBytes(
        new byte[] {(byte) body.length, (byte) (body.length >> 8), 0, (byte) sequence});
    packet.writeBytes(body);
    return packet.toByteArray();
  }

  @Override
  public void close() throws IOException {
    door.close();
  }
}
