package com.example.mariadb;

import io.ec2cluster.spi.Position;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** A transaction's id, 0-SERVER-NUMBER. The numbers go on from one primary to the next. */
record Gtid(long server, long number) {
  private static final Pattern FORM = Pattern.compile("\\b0-(\\d+)-(\\d+)");

  static List<Gtid> all(String text) {
    return FORM.matcher(text)
        .results()
        .map(found -> new Gtid(Long.parseLong(found.group(1)), Long.parseLong(found.group(2))))
        .toList();
  }

  static Gtid last(String text) {
    return all(text).stream().max(Comparator.comparingLong(Gtid::number)).orElse(new Gtid(0, 0));
  }

  /** Whether a server has this transaction, by the last one that it has of each primary. */
  boolean isIn(String binlogState) {
    return all(binlogState).stream().anyMatch(id -> id.server == server && id.number >= number);
  }

  Position position() {
    return Position.counted(0, number, "0-" + server + "-" + number);
  }
}
