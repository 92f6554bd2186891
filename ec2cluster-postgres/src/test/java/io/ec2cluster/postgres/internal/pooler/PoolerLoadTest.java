package io.ec2cluster.postgres.internal.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.doctor.Finding;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolerLoadTest {
  private static ConsoleTables tables(String text) {
    return new ConsoleTables(text.replace(',', '\t'));
  }

  private static PoolerLoad load(int most, int clients, int busy, int waited) {
    return PoolerLoad.of(
        tables(
            """
            key,value
            default_pool_size,4
            max_client_conn,%s
            max_db_connections,25
            (3 rows)

            list,items
            used_clients,%s
            (1 row)

            database,user,cl_active,cl_waiting,sv_active,sv_idle,maxwait
            pgbouncer,pgbouncer,1,0,0,0,0
            shop,a|b,0,3,%s,0,%s
            shop,gone,0,0,0,0,0
            shop,idle,0,0,0,1,0
            (4 rows)
            """
                .formatted(most, clients, busy, waited)));
  }

  @Test
  void shortWaitsAndUnusedPoolsDoNotCount() {
    PoolerLoad load = load(10_000, 8999, 4, 0);

    assertThat(load.pools()).extracting(Pool::user).containsExactly("a|b", "idle");
    assertThat(load.slowest()).isEmpty();
    assertThat(load.clientLimit("it")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "20, 0, 1, WARNING, raise postgres.pooler-size",
    "4, 0, 14, WARNING, raise max_connections",
    "4, 0, 15, PROBLEM, raise max_connections",
    "4, 59, 2, WARNING, long transactions hold 4 of its 4",
    "4, 60, 2, PROBLEM, from 10.0.0.7 port 40001",
    "0, 0, 30, PROBLEM, it is paused"
  })
  void waitingClientsAreReportedWithTheCause(
      int busy, int age, int waited, Finding.Verdict verdict, String words) {
    PoolerLoad load = load(10_000, 30, busy, waited);
    OpenTransaction open =
        new OpenTransaction("shop", "a|b", "10.0.0.7 port 40001", 71, Duration.ofSeconds(age));

    Finding found =
        load.waiting("it", load.slowest().orElseThrow(), Collections.nCopies(busy, open), 20);

    assertThat(found.verdict()).isEqualTo(verdict);
    assertThat(found.found() + ": " + found.fix()).contains("'a|b' in the database 'shop'", words);
  }

  @ParameterizedTest
  @CsvSource({
    "10000, 9000, WARNING, false",
    "10000, 10000, PROBLEM, false",
    "827, 828, PROBLEM, true"
  })
  void theLimitOfClientsIsReported(int most, int clients, Finding.Verdict verdict, boolean files) {
    Finding found = load(most, clients, 0, 0).clientLimit("it").orElseThrow();

    assertThat(found.verdict()).isEqualTo(verdict);
    assertThat(found.fix().contains("open files")).isEqualTo(files);
  }

  @Test
  void aTransactionsAgeIsThePrimarysOrElseThatOfItsLastStatement() {
    ConsoleTables shown =
        tables(
            """
            user,database,local_port,link,remote_pid
            app,shop,50001,0xa,71
            app,shop,50002,0xb,72
            app,shop,50003,,73

            addr,port,request_time,ptr,application_name
            10.0.0.7,40001,2026-01-01 10:00:00 UTC,0xa,with,separators
            and lines
            10.0.0.8,40002,2026-01-01 10:00:20 UTC,0xb,
            """);

    List<OpenTransaction> open =
        OpenTransaction.of(
            shown,
            Map.of("72:50002", Duration.ofMinutes(5)),
            Instant.parse("2026-01-01T10:00:20Z"));

    assertThat(open)
        .containsExactly(
            new OpenTransaction("shop", "app", "10.0.0.8 port 40002", 72, Duration.ofMinutes(5)),
            new OpenTransaction("shop", "app", "10.0.0.7 port 40001", 71, Duration.ofSeconds(20)));
  }
}
