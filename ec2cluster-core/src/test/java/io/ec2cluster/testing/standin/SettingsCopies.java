package io.ec2cluster.testing.standin;

import com.google.common.base.CaseFormat;
import io.ec2cluster.config.BackupSettings;
import io.ec2cluster.config.Hook;
import io.ec2cluster.config.Hooks;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Records of settings with one key changed. */
public final class SettingsCopies {
  private SettingsCopies() {}

  /** A copy with another value for a key, which is spelled as in the file. */
  public static <R extends Record> R with(R settings, String key, Object value) {
    RecordComponent[] parts = settings.getClass().getRecordComponents();
    int index =
        Arrays.stream(parts)
            .map(RecordComponent::getName)
            .toList()
            .indexOf(CaseFormat.LOWER_HYPHEN.to(CaseFormat.LOWER_CAMEL, key));
    Class<?>[] types = Arrays.stream(parts).map(RecordComponent::getType).toArray(Class<?>[]::new);
    Object[] values = new Object[parts.length];
    try {
      for (int i = 0; i < parts.length; i++) {
        values[i] = parts[i].getAccessor().invoke(settings);
      }
      values[index] = types[index] == Optional.class ? Optional.of(value) : value;
      @SuppressWarnings("unchecked")
      R copy = (R) settings.getClass().getConstructor(types).newInstance(values);
      return copy;
    } catch (ReflectiveOperationException failed) {
      throw failed.getCause() instanceof RuntimeException refused
          ? refused
          : new IllegalStateException(failed);
    }
  }

  public static Hook hook(String... command) {
    return new Hook(List.of(command), Optional.empty(), Optional.empty());
  }

  public static Hooks hooks(Map<String, Hook> byName) {
    Hooks hooks = Hooks.none();
    for (Map.Entry<String, Hook> hook : byName.entrySet()) {
      hooks = with(hooks, hook.getKey(), hook.getValue());
    }
    return hooks;
  }

  public static BackupSettings backupsTo(String location) {
    return with(BackupSettings.off(), "to", location);
  }
}
