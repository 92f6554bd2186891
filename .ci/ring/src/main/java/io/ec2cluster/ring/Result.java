package io.ec2cluster.ring;

/** What the long tests of a class came to. */
record Result(String name, int seconds, long passed, long failed, long skipped) {
  /** For a class whose process has ended without a result. */
  static Result missing(String name) {
    return new Result(name, 0, 0, 1, 0);
  }

  static Result parse(String line) {
    String[] fields = line.split(" ", -1);
    return new Result(
        fields[0],
        Integer.parseInt(fields[1]),
        Long.parseLong(fields[2]),
        Long.parseLong(fields[3]),
        Long.parseLong(fields[4]));
  }

  String line() {
    return "%s %d %d %d %d".formatted(name, seconds, passed, failed, skipped);
  }

  /** A class in which nothing has run or was skipped has not passed. */
  boolean isSuccess() {
    return failed == 0 && passed + skipped > 0;
  }
}
