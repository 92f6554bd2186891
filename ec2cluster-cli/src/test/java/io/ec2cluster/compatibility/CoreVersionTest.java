package io.ec2cluster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Resources;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.CoreVersion;
import io.ec2cluster.spi.EngineModule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Our engines with a core of the same or another version. */
class CoreVersionTest {
  private static final List<String> ENGINES =
      List.of(
          "postgres.PostgresEngine",
          "redis.RedisEngine",
          "etcd.EtcdModule",
          "rds.RdsModule",
          "elb.ElbModule");

  @Test
  void enginesRefuseACoreOfAnotherVersion() throws ReflectiveOperationException {
    for (String engine : ENGINES) {
      assertThat(create(engine, "1.0.0")).isInstanceOf(EngineModule.class);
      assertThatThrownBy(() -> create(engine, "1.0.1"))
          .cause()
          .isInstanceOf(UsageException.class)
          .hasMessageStartingWith("found ec2cluster-core 1.0.1 on the class path, expected 1.0.0");
    }
  }

  private static Object create(String engine, String core) throws ReflectiveOperationException {
    Versioned loader = new Versioned();
    loader.define(CoreVersion.class, core);
    return loader
        .define(Class.forName("io.ec2cluster." + engine), "1.0.0")
        .getConstructor()
        .newInstance();
  }

  /** Defines classes again, as if their jars stated a version. */
  private static final class Versioned extends ClassLoader {
    Versioned() {
      super(CoreVersionTest.class.getClassLoader());
    }

    Class<?> define(Class<?> type, String version) {
      definePackage(type.getPackageName(), null, null, null, null, version, null, null);
      try {
        byte[] code =
            Resources.toByteArray(Resources.getResource(type, type.getSimpleName() + ".class"));
        return defineClass(type.getName(), code, 0, code.length);
      } catch (IOException unreadable) {
        throw new UncheckedIOException(unreadable);
      }
    }
  }
}
