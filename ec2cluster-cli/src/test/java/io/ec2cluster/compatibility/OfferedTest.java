package io.ec2cluster.compatibility;

import io.ec2cluster.cli.DocumentedProgram;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.settings.DocumentedSetting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What scripts and configurations of users name is still there. */
class OfferedTest {
  private final DocumentedProgram program = DocumentedProgram.installed();

  @Test
  void everyCommandAndOptionIsStillThere() throws IOException {
    Promise.assertKept("commands", program.offeredCommands());
  }

  @Test
  void everyParameterAndOutputOfATemplateIsStillThere() throws IOException {
    Promise.assertKept("templates", OfferedTemplates.lines(Path.of("deploy")));
  }

  @Test
  void everySettingIsStillThere() throws IOException {
    Stream<DocumentedSetting> ofEngines =
        program.engines().stream()
            .flatMap(engine -> DocumentedSetting.of(engine.settings(), engine.id()).stream());

    Promise.assertKept(
        "settings",
        Stream.concat(DocumentedSetting.of(ClusterSettings.class, "").stream(), ofEngines)
            .flatMap(setting -> Stream.concat(Stream.of(setting.key()), setting.alias().stream()))
            .collect(Collectors.toCollection(TreeSet::new)));
  }
}
