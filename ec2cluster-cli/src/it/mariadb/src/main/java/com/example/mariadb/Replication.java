package com.example.mariadb;

import io.ec2cluster.role.Role;
import io.ec2cluster.spi.*;
import java.util.*;

/** What a server says about its role and its data. */
record Replication(Map<String, String> fields) {
  private static final String QUESTION =
      "SELECT @@read_only AS read_only, @@gtid_binlog_state AS state; SHOW SLAVE STATUS";

  static Reply<Replication> ask(Client client, Command server) {
    return client.ask(server, QUESTION).map(Replication::of);
  }

  static Replication require(Client client, Command server) {
    return of(client.require(server, QUESTION));
  }

  private static Replication of(List<Map<String, String>> rows) {
    Map<String, String> fields = new HashMap<>();
    rows.forEach(fields::putAll);
    return new Replication(fields);
  }

  String get(String field) {
    return fields.getOrDefault(field, "");
  }

  Role role() {
    return Set.of("0", "OFF").contains(get("read_only")) ? Role.PRIMARY : Role.REPLICA;
  }

  Gtid applied() {
    return Gtid.last(get("state"));
  }

  Gtid received() {
    return Gtid.last(get("state") + "," + get("Gtid_IO_Pos"));
  }

  boolean follows(String host) {
    return get("Master_Host").equals(host)
        && get("Slave_IO_Running").equals("Yes")
        && get("Slave_SQL_Running").equals("Yes");
  }

  /** How many bytes of the primary's log files it has not received. */
  long lacks(List<Map<String, String>> logs) {
    String file = get("Master_Log_File");
    long from = file.isEmpty() ? 0 : Long.parseLong(get("Read_Master_Log_Pos"));
    long written =
        logs.stream()
            .filter(log -> log.get("Log_name").compareTo(file) >= 0)
            .mapToLong(log -> Long.parseLong(log.get("File_size")))
            .sum();
    return Math.max(0, written - from);
  }

  Standing standing() {
    Position position = received().position();
    return new Standing(
        Standing.Answer.YES,
        Optional.of(role()),
        Optional.empty(),
        Optional.of(position),
        Optional.empty(),
        Optional.of(get("Last_SQL_Error")).filter(error -> !error.isEmpty()),
        "MariaDB, %s at %s".formatted(role().label(), position.text()),
        Optional.empty(),
        received().number() - applied().number());
  }
}
