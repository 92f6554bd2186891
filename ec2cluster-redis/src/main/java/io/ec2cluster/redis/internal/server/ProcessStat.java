package io.ec2cluster.redis.internal.server;

import io.ec2cluster.internal.os.process.Proc;
import java.util.List;
import java.util.Optional;

/**
 * What proc(5) says about a process.
 *
 * @param work a number that grows whenever its main thread has run
 */
record ProcessStat(long work) {
  /** Places in {@code stat}, counted from the field after the name. */
  private static final int USER_TIME = 11;

  private static final int SYSTEM_TIME = 12;

  /** Empty if the process is gone. */
  static Optional<ProcessStat> of(long pid) {
    return Proc.fields(Proc.read(pid, "task/" + pid + "/stat")).map(fields -> of(pid, fields));
  }

  private static ProcessStat of(long pid, List<String> fields) {
    long ticks = Long.parseLong(fields.get(USER_TIME)) + Long.parseLong(fields.get(SYSTEM_TIME));
    return new ProcessStat(ticks + switches(pid));
  }

  /** A thread that mostly waits for a slow disk uses hardly a tick. */
  private static long switches(long pid) {
    return Proc.read(pid, "task/" + pid + "/status")
        .lines()
        .filter(line -> line.contains("ctxt_switches:"))
        .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1).strip()))
        .sum();
  }
}
