package io.ec2cluster.internal.os.fake;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds ports for servers that a test starts on loopback addresses, possibly several on the same
 * port. It avoids the range from which the kernel assigns ports automatically (Linux: 32768 and up,
 * {@code ip_local_port_range}), because such a port could be taken on one of the addresses before
 * the server starts, or while it restarts. Safe for use by several threads and processes: a port is
 * reserved until this process ends, so no other test of the same user gets it meanwhile.
 */
public final class LoopbackPorts {
  private static final int FIRST = 10_000;
  private static final int END = 32_000;
  private static final int ATTEMPTS = 1000;

  /** A lock on the byte at a port's number reserves it. Closing the file would release them all. */
  private static final FileChannel RESERVATIONS = openReservations();

  private LoopbackPorts() {}

  /** A port that is free on every address of this machine. */
  public static int free() {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(FIRST, END);
      if (reserve(port) && isFree(port)) {
        return port;
      }
    }
    throw new IllegalStateException(
        "no free port from " + FIRST + " to " + END + " in " + ATTEMPTS + " attempts");
  }

  private static FileChannel openReservations() {
    String name = "ec2cluster-ports-" + System.getProperty("user.name");
    try {
      return FileChannel.open(
          Path.of(System.getProperty("java.io.tmpdir"), name), CREATE, WRITE, NOFOLLOW_LINKS);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static boolean reserve(int port) {
    try {
      return RESERVATIONS.tryLock(port, 1, false) != null;
    } catch (OverlappingFileLockException reservedHere) {
      return false;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port)) {
      return socket.isBound();
    } catch (BindException taken) {
      return false;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
