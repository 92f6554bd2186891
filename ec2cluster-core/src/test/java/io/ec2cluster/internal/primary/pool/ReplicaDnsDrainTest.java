package io.ec2cluster.internal.primary.pool;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.testing.FakeOperationContext;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaDnsDrainTest {
  @ParameterizedTest
  @CsvSource({"aws, 63", "local, 3"})
  void theTtlBeginsWhenTheChangeHasSpread(String backEnd, long seconds, @TempDir Path state)
      throws InterruptedException {
    FakeTime time = new FakeTime();
    Cloud fake = FakeOperationContext.builder().build().cloud();
    Cloud cloud =
        Reflection.newProxy(
            Cloud.class,
            (self, method, arguments) ->
                method.getName().equals("id") ? backEnd : method.invoke(fake, arguments));
    ReplicaDnsDrain left =
        new ReplicaDnsDrain(
            FakeOperationContext.builder().cloud(cloud).time(time).stateDirectory(state).build());

    left.record();
    time.sleep(Duration.ofSeconds(2));

    assertThat(left.cached(Duration.ofSeconds(5))).hasSeconds(seconds);
  }
}
