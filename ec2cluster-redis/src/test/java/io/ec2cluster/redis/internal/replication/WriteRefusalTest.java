package io.ec2cluster.redis.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.redis.internal.format.ServerInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteRefusalTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          maxmemory:9000000 used_memory:9000100                                    | Raise maxmemory
          maxmemory:9000000 used_memory:8990000                                    | Raise maxmemory
          maxmemory:9000000 used_memory:9000100 maxmemory_policy:volatile-lru      | volatile-lru
          maxmemory:9000000 used_memory:20000000 role:slave                        | would evict
          min_slaves_good_slaves:0                                                 | until a replica
          min_slaves_good_slaves:1 min-replicas-to-write:2                         | until 2 replicas
          rdb_last_bgsave_status:err                                               | cannot save
          aof_last_write_status:err                                                | cannot save
          rdb_last_bgsave_status:err role:slave                                    | cannot save
          """)
  void namesTheReason(String fields, String reason) {
    assertThat(WriteRefusal.of(primary(fields))).get().asString().contains(reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          maxmemory:0 used_memory:9000100
          maxmemory:9000000 used_memory:8000000
          maxmemory:9000000 used_memory:9000100 mem_not_counted_for_evict:1000000
          maxmemory:9000000 used_memory:9000100 maxmemory_policy:allkeys-lru
          maxmemory:9000000 used_memory:9000100 maxmemory_policy:volatile-lru db1:keys=1,expires=1
          maxmemory:9000000 used_memory:9000100 role:slave
          maxmemory:900000000 used_memory:950000000 role:slave
          maxmemory:0 used_memory:20000000 role:slave
          min_slaves_good_slaves:2 min-replicas-to-write:2
          """)
  void findsNone(String fields) {
    assertThat(WriteRefusal.of(primary(fields))).isEmpty();
  }

  private static ServerInfo primary(String fields) {
    String usual = "role:master maxmemory_policy:noeviction db0:keys=5,expires=0 ";
    return ServerInfo.parse((usual + fields).replace(' ', '\n'));
  }
}
