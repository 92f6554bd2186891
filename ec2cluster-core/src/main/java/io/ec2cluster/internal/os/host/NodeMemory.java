package io.ec2cluster.internal.os.host;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.spi.OperationContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The memory that a server on this node may use: the machine's, or less by a cgroup's limit. */
public final class NodeMemory {
  /** The kernel's own share changes a little from boot to boot; instance types differ by more. */
  private static final double WOBBLE = 0.03;

  private static final Pattern TOTAL = Pattern.compile("MemTotal: +([0-9]{1,15}) kB");
  private static final Pattern SIZE = Pattern.compile("([0-9]{1,18}(?:\\.[0-9]{1,9})?)([KMGT%]?)");

  private final OperationContext context;
  private final Machine machine;
  private final Optional<String> unit;

  /**
   * That of an operation's node.
   *
   * @param unit the systemd unit that starts the server, if there is one
   */
  public NodeMemory(OperationContext context, Machine machine, Optional<String> unit) {
    this.context = context;
    this.machine = machine;
    this.unit = unit;
  }

  /** The size in bytes. It stays exactly the same as long as the true size nearly does. */
  public long bytes() {
    long measured = measure();
    NodeNote note = new NodeNote(context, NodeFile.MEMORY.extension());
    Optional<Long> before =
        note.read()
            .map(Longs::tryParse)
            .filter(noted -> Math.abs(noted - measured) <= measured * WOBBLE);
    if (before.isPresent()) {
      return before.get();
    }
    try {
      note.write(Long.toString(measured));
    } catch (EnvironmentException unwritable) {
      // A server must also start on a full disk.
      return measured;
    }
    return measured;
  }

  private long measure() {
    Path file = machine.at("/proc/meminfo");
    Matcher found = TOTAL.matcher(String.join("\n", lines(file)));
    if (!found.find()) {
      throw new UsageException(
          file + " does not tell this node's memory: set sizes such as 512MB instead of shares");
    }
    long total = Long.parseLong(found.group(1)) * 1024;
    return Stream.concat(cgroupLimits(), unitLimit().stream())
        .flatMap(limit -> size(limit, total).stream())
        .reduce(total, Math::min);
  }

  /**
   * Under systemd the server has another cgroup than this process. Otherwise it inherits ours, and
   * the limits above it (kernel documentation, "Control Group v2", "Memory Resource Controller").
   */
  private Stream<String> cgroupLimits() {
    List<String> groups = new ArrayList<>(List.of("/"));
    if (!machine.systemdRuns()) {
      lines(machine.at("/proc/self/cgroup")).stream()
          .map(line -> Splitter.on(':').limit(3).splitToList(line))
          .filter(parts -> parts.size() == 3 && List.of("", "memory").contains(parts.get(1)))
          .forEach(parts -> groups.addAll(withParents(parts.get(2))));
    } else if (unit.isPresent()) {
      groups.add("/system.slice");
    }
    return groups.stream()
        .flatMap(
            group -> Stream.of(group + "/memory.max", "/memory" + group + "/memory.limit_in_bytes"))
        .flatMap(file -> lines(machine.at("/sys/fs/cgroup" + file)).stream());
  }

  private static List<String> withParents(String group) {
    List<String> groups = new ArrayList<>();
    for (String rest = group; rest.contains("/"); rest = rest.substring(0, rest.lastIndexOf('/'))) {
      groups.add(rest);
    }
    return groups;
  }

  /**
   * A unit has a cgroup only while it runs, so this reads its drop-in files. They count in the
   * order of their names (systemd.unit(5)); {@code systemctl set-property} writes to
   * system.control.
   */
  private Optional<String> unitLimit() {
    return unit.filter(any -> machine.systemdRuns()).stream()
        .map(name -> name.endsWith(".service") ? name : name + ".service")
        .flatMap(
            name -> Stream.of(name.replaceFirst("@[^@]*\\.service", "@.service"), name).distinct())
        .flatMap(name -> Stream.of("system/" + name, "system.control/" + name))
        .flatMap(folder -> machine.entries("/etc/systemd/" + folder + ".d", "*.conf").stream())
        .sorted(Comparator.comparing(file -> String.valueOf(file.getFileName())))
        .flatMap(file -> lines(file).stream())
        .map(line -> Splitter.on('=').trimResults().limit(2).splitToList(line))
        .filter(parts -> parts.size() == 2 && parts.get(0).equals("MemoryMax"))
        .map(parts -> parts.get(1))
        .reduce((earlier, later) -> later);
  }

  /** Empty for "max" and "infinity" (systemd.resource-control(5)). */
  private static Optional<Long> size(String text, long total) {
    Matcher size = SIZE.matcher(text.strip());
    if (!size.matches()) {
      return Optional.empty();
    }
    double factor =
        switch (size.group(2)) {
          case "" -> 1;
          case "%" -> total / 100.0;
          default -> Math.pow(1024, "KMGT".indexOf(size.group(2)) + 1);
        };
    return Optional.of((long) (Double.parseDouble(size.group(1)) * factor));
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
    } catch (IOException absent) {
      return List.of();
    }
  }
}
