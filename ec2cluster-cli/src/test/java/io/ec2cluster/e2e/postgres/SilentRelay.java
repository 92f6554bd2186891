package io.ec2cluster.e2e.postgres;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Another way to a server, like a load balancer. When the server ends a connection, the client
 * hears nothing more, as if the machine had lost power.
 */
final class SilentRelay implements Closeable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private volatile boolean silent;

  SilentRelay(String host, int port) throws IOException {
    inBackground(
        () -> {
          while (!listener.isClosed()) {
            Socket client = listener.accept();
            Socket server = new Socket(host, port);
            sockets.addAll(List.of(client, server));
            inBackground(() -> client.getInputStream().transferTo(server.getOutputStream()));
            inBackground(() -> answer(server, client));
          }
        });
  }

  private void answer(Socket server, Socket client) throws IOException {
    byte[] buffer = new byte[8192];
    int count;
    while ((count = server.getInputStream().read(buffer)) > 0 && !silent) {
      client.getOutputStream().write(buffer, 0, count);
    }
  }

  /** From now on clients hear nothing, not even the server's last words. */
  void silence() {
    silent = true;
  }

  int port() {
    return listener.getLocalPort();
  }

  private interface Transfer {
    void run() throws IOException;
  }

  private static void inBackground(Transfer transfer) {
    Thread thread =
        new Thread(
            () -> {
              try {
                transfer.run();
              } catch (IOException closed) {
                // The other side must not hear of it.
              }
            });
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
