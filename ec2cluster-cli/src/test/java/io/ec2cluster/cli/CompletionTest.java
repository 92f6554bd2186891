package io.ec2cluster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.spi.EngineCatalog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Asks the real shells what they would offer. */
class CompletionTest {
  /** What the shell's own functions would show is printed, a word with its meaning in each line. */
  private static final String ZSH =
      """
      _describe() { print -rl -- ${(P)@[-1]} }
      compadd() { print -rl -- "${@[2,-1]}" }
      _files() { print -rl -- (a file) }
      compdef() { }
      source "$1"
      words=("${@[2,-1]}") CURRENT=$(($# - 1))
      _ec2cluster
      """;

  private static final String FISH = "source $argv[1]; complete -C \"$argv[2..-1]\"";

  private final Console console = Console.toFile(new FakeCore(EngineCatalog.of(new BoxModule())));
  private final Path folder;

  CompletionTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @ParameterizedTest
  @CsvSource({
    "'', box, vacuum",
    "box, lid, init",
    "box lid, show, lid",
    "box move --, --target, --cloud",
    "box fill --side, upside-down, upright-box",
    "--output, json, box",
    "--config lid box, fill, engines",
    "help box, lid, engines",
    "completion, fish, box"
  })
  @Tag("ci")
  void zshAndFishOfferWhatMayFollow(String line, String offered, String notOffered)
      throws IOException, InterruptedException {
    boolean option = line.endsWith("--");
    List<String> words =
        Stream.concat(
                Stream.of("ec2cluster"),
                Stream.of(line.split(" ", -1)).filter(word -> !word.isEmpty()))
            .toList();
    List<String> typed = option ? words : Stream.concat(words.stream(), Stream.of("")).toList();

    for (String shell : List.of("zsh", "fish")) {
      assertThat(Path.of("/usr/bin", shell)).as("Debian: apt-get install " + shell).exists();
      List<String> texts =
          run(shell, typed).lines().map(text -> text.split("[:\t]", 2)[0]).toList();

      assertThat(texts).as(shell).contains(offered).doesNotContain(notOffered);
    }
  }

  @Test
  void unknownShellIsRefusedWithTheKnownOnes() {
    assertThat(console.run("completion", "tcsh")).isEqualTo(2);
    assertThat(console.err()).contains("'tcsh': expected bash, zsh, fish");
  }

  private String run(String shell, List<String> typed) throws IOException, InterruptedException {
    Console own = Console.toFile(new FakeCore(EngineCatalog.of(new BoxModule())));
    assertThat(own.run("completion", shell)).isZero();
    Path script = Files.writeString(folder.resolve(shell), own.out());
    Path program =
        Files.writeString(folder.resolve(shell + "-test"), shell.equals("zsh") ? ZSH : FISH);
    List<String> start =
        shell.equals("zsh") ? List.of("zsh", "-f") : List.of("fish", "--no-config");
    Process process =
        new ProcessBuilder(
                Stream.of(start, List.of(program.toString(), script.toString()), typed)
                    .flatMap(List::stream)
                    .toList())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
