package io.ec2cluster.testing.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The sockets that listen on a TCP port, as proc_net(5) lists them. None without {@code /proc}. */
record Listeners(int port, List<Listeners.Socket> sockets) {
  private static final String LISTENS = "0A";

  /** The address is in the kernel's notation. */
  record Socket(String address, String inode) {}

  static Listeners on(int port) throws IOException {
    List<Socket> sockets = new ArrayList<>();
    for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
        List<String> fields =
            Splitter.on(CharMatcher.anyOf(" :")).omitEmptyStrings().splitToList(line);
        if (fields.get(2).equals("%04X".formatted(port)) && fields.get(5).equals(LISTENS)) {
          sockets.add(new Socket(fields.get(1), fields.get(13)));
        }
      }
    }
    return new Listeners(port, sockets);
  }

  Listeners without(Listeners others) {
    return new Listeners(
        port, sockets.stream().filter(one -> !others.sockets.contains(one)).toList());
  }

  /** Those that a client of this IPv4 address reaches. */
  Listeners of(String address) {
    byte[] bytes = InetAddresses.forString(address).getAddress();
    String own = "%08X".formatted(ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getInt());
    return new Listeners(
        port,
        sockets.stream()
            .filter(one -> one.address().endsWith(own) || one.address().matches("0+"))
            .toList());
  }

  boolean isAnyOpen() throws IOException {
    return on(port).sockets.stream().anyMatch(sockets::contains);
  }

  /** Sends a signal to the processes that hold them, and that are still there. */
  void signal(String name) throws IOException, InterruptedException {
    for (ProcessHandle process : ProcessHandle.allProcesses().filter(this::holdsOne).toList()) {
      assertThat(process.pid())
          .withFailMessage("the server has to be a process of its own, or nothing can kill it")
          .isNotEqualTo(ProcessHandle.current().pid());
      new ProcessBuilder("/bin/sh", "-c", "kill -%s %d".formatted(name, process.pid()))
          .start()
          .waitFor();
    }
  }

  private boolean holdsOne(ProcessHandle process) {
    File[] descriptors = new File("/proc/" + process.pid() + "/fd").listFiles();
    return descriptors != null && Stream.of(descriptors).anyMatch(this::isOne);
  }

  private boolean isOne(File descriptor) {
    try {
      String target = Files.readSymbolicLink(descriptor.toPath()).toString();
      return sockets.stream().anyMatch(one -> target.equals("socket:[" + one.inode() + "]"));
    } catch (IOException closed) {
      return false;
    }
  }
}
