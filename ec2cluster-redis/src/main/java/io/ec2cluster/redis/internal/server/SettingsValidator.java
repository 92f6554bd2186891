package io.ec2cluster.redis.internal.server;

import com.google.common.collect.Maps;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Lets the server's program read {@code redis.settings}. It ends at the first line that it refuses,
 * before it opens anything (config.c, {@code loadServerConfigFromString}), and the last is one.
 */
public final class SettingsValidator {
  private static final String END = "ec2cluster-end-of-trial";

  private SettingsValidator() {}

  /** Refuses settings with which the server would not start. */
  public static void require(Server server) {
    require(server, server.sizedSettings());
  }

  private static void require(Server server, Map<String, String> settings) {
    Map<String, String> values = new LinkedHashMap<>(settings);
    // Those of modules are known only once these are loaded.
    values.keySet().removeIf(name -> name.contains("."));
    Command trial =
        server
            .command(server.layout().program().toString(), "-")
            .withInput(ConfigFiles.content(values) + "port " + END + "\n");
    CommandResult result = Interruptible.ask(() -> server.run(trial));
    if (!(result.output() + result.errors()).contains(END)) {
      throw new UsageException(
          "the server would refuse its settings: %s. Correct redis.settings; nothing was changed"
              .formatted(result.lastWords(2)));
    }
  }

  /** The same before the first start, which may create the directory of the log. */
  public static void requireOfNewNode(Server server) {
    if (!server.settings().settings().isEmpty()) {
      require(server, Maps.filterKeys(server.sizedSettings(), name -> !name.equals("logfile")));
    }
  }
}
