package io.ec2cluster.elb.internal.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FlagFileTest {
  @Test
  void theFileThatAnybodyCanCreateCountsOnlyFromATrustedUser(@TempDir Path folder)
      throws IOException {
    Path configured = folder.resolve("configured");
    Path earlier = Files.createFile(folder.resolve("earlier"));
    List<String> notes = new ArrayList<>();
    FlagFile trusting =
        new FlagFile(configured, earlier, Set.of(Files.getOwner(earlier).getName()), notes::add);
    FlagFile wary = new FlagFile(configured, earlier, Set.of("another"), notes::add);

    assertThat(trusting.find()).contains(earlier);
    assertThat(wary.find()).isEmpty();
    assertThat(notes).singleElement().asString().contains("is ignored");
    Files.createFile(configured);
    assertThat(wary.find()).contains(configured);
  }
}
