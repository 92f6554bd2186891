package io.ec2cluster.cli;

import io.ec2cluster.cli.Core.Configured;
import io.ec2cluster.cli.internal.output.GlobalOptions;
import io.ec2cluster.config.EffectiveSetting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A core without a process, an agent or a copy of the configuration. */
interface StandInCore extends Core {
  @Override
  default Map<String, String> environment() {
    return Map.of();
  }

  @Override
  default Core outsideDemos() {
    return this;
  }

  @Override
  default Optional<CommandService> commandService() {
    return Optional.empty();
  }

  @Override
  default Configured configureUnattended(GlobalOptions options, boolean byHandToo) {
    return configure(options);
  }

  /** A configuration that is complete, and that nothing is kept of. */
  interface PlainConfigured extends Configured {
    @Override
    default List<EffectiveSetting> own() {
      return effective();
    }

    @Override
    default Optional<Path> stateDirectory() {
      return Optional.empty();
    }

    @Override
    default Optional<String> fault() {
      return Optional.empty();
    }

    @Override
    default void keep() {}

    @Override
    default void requireComplete() {}

    @Override
    default List<String> checkForInit() {
      return List.of();
    }

    @Override
    default List<String> warnings() {
      return List.of();
    }
  }
}
