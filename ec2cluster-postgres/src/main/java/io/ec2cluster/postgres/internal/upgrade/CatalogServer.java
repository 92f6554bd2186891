package io.ec2cluster.postgres.internal.upgrade;

import com.google.common.io.ByteStreams;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands the archive of the {@link Catalogs} to replicas: its length, then its bytes. The archive
 * has the roles' password hashes and the functions that the server runs, so both ends show a key.
 * The port is that of the stopped server, which every replica can reach.
 */
final class CatalogServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogServer.class);
  private static final String[] PROTOCOLS = {"TLSv1.3"};

  private final SSLServerSocket listener;
  private final Path archive;
  private final int timeoutMillis;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private final Thread accepting;

  /** Starts to listen. The timeout is for a silent peer. */
  CatalogServer(SSLContext tls, InetSocketAddress address, Path archive, Duration timeout) {
    this.listener = listen(tls, address);
    this.archive = archive;
    this.timeoutMillis = Math.toIntExact(timeout.toMillis());
    this.accepting = DaemonThreads.start("catalogs", this::accept);
  }

  private static SSLServerSocket listen(SSLContext tls, InetSocketAddress address) {
    try {
      SSLServerSocket socket =
          (SSLServerSocket)
              tls.getServerSocketFactory()
                  .createServerSocket(address.getPort(), 1024, address.getAddress());
      socket.setEnabledProtocols(PROTOCOLS);
      socket.setNeedClientAuth(true);
      return socket;
    } catch (IOException failure) {
      throw new EnvironmentException(
          "offering the new catalogs at %s has failed: %s. End whatever else listens there"
              .formatted(address, failure.getMessage()),
          failure);
    }
  }

  /** The database's own clients come to this port too, and must not hold a replica up. */
  private void accept() {
    while (!listener.isClosed()) {
      try {
        SSLSocket peer = (SSLSocket) listener.accept();
        open.add(peer);
        Thread.startVirtualThread(() -> send(peer));
      } catch (IOException closed) {
        LOG.debug("no connection was accepted", closed);
      }
    }
  }

  private void send(SSLSocket peer) {
    try (peer) {
      peer.setSoTimeout(timeoutMillis);
      peer.startHandshake();
      try (FileChannel file = OwnedFiles.open(archive)) {
        DataOutputStream out = new DataOutputStream(peer.getOutputStream());
        out.writeLong(file.size());
        Channels.newInputStream(file).transferTo(out);
        out.flush();
      }
    } catch (IOException | EnvironmentException failure) {
      // A replica reports its own failure, and anybody else is no replica.
      LOG.debug("the catalogs were not sent to {}", peer.getRemoteSocketAddress(), failure);
    } finally {
      open.remove(peer);
    }
  }

  /** The replica's end. It writes a new file. */
  static void fetch(SSLContext tls, InetSocketAddress primary, Path target, Duration timeout) {
    int millis = Math.toIntExact(timeout.toMillis());
    try (SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket()) {
      socket.setEnabledProtocols(PROTOCOLS);
      socket.setSoTimeout(millis);
      socket.connect(primary, millis);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      long length = in.readLong();
      try (FileChannel file = OwnedFiles.create(target)) {
        long got = ByteStreams.limit(in, length).transferTo(Channels.newOutputStream(file));
        if (got != length) {
          throw new IOException("found %d bytes, expected %d".formatted(got, length));
        }
      }
    } catch (IOException failure) {
      throw new EnvironmentException(
          "fetching the new catalogs from %s:%d has failed: %s"
              .formatted(primary.getHostString(), primary.getPort(), failure),
          failure);
    }
  }

  /** Frees the port for the database. */
  @Override
  public void close() {
    try {
      listener.close();
      DaemonThreads.join(accepting);
      for (Socket peer : open) {
        // Otherwise this would wait for a write to a silent peer.
        peer.setSoLinger(true, 0);
        peer.close();
      }
    } catch (IOException closed) {
      LOG.debug("a connection had ended already", closed);
    }
  }
}
