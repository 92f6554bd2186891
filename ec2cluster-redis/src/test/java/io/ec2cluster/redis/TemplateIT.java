package io.ec2cluster.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.SharedKey;
import io.ec2cluster.redis.internal.connection.SidePort;
import io.ec2cluster.testing.contract.GroupTemplateContract;
import io.ec2cluster.testing.standin.MotoServer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** The template of the documentation. */
@Tag("ci")
class TemplateIT extends GroupTemplateContract {
  TemplateIT(MotoServer moto) {
    super(moto);
  }

  @Override
  protected String engine() {
    return RedisEngine.ID;
  }

  @Override
  protected int port() {
    return 6379;
  }

  @Override
  protected List<String> memberPorts() {
    return Stream.concat(
            super.memberPorts().stream(), Stream.of(String.valueOf(SidePort.of(port()))))
        .toList();
  }

  @Override
  protected Class<? extends Record> section() {
    return RedisSettings.class;
  }

  @Override
  protected List<SharedKey> sharedKeys() {
    return new RedisEngine().sharedKeys();
  }

  @Override
  protected void checkSection(Record section) {
    RedisSettings settings = (RedisSettings) section;
    assertThat(settings.password().orElseThrow()).hasToString("ssm:/ec2cluster/maindb/password");
    assertThat(settings.users()).containsKeys("app", "admin");
    assertThat(settings.settings()).containsKey("maxmemory");
    assertThat(settings.replicasExpected()).contains(2);
    assertThat(settings.tlsChoice()).as("with Certificates=no").contains(false);
  }
}
