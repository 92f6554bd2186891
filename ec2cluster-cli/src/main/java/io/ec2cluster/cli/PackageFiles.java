package io.ec2cluster.cli;

import io.ec2cluster.cli.internal.completion.Shell;
import io.ec2cluster.internal.os.text.KebabCase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Writes the files that a Linux package needs besides the jar: manual pages, completion scripts and
 * change logs.
 */
final class PackageFiles {
  private PackageFiles() {}

  /**
   * Writes the files. The arguments are the target folder, the version, the build time (ISO 8601),
   * the change log and the package's maintainer.
   */
  public static void main(String[] args) throws IOException {
    Path folder = Path.of(args[0]);
    OffsetDateTime time = OffsetDateTime.parse(args[2]).withOffsetSameInstant(ZoneOffset.UTC);
    writePages(folder.resolve("man1"), new ManualPages(time.toLocalDate().toString(), args[1]));
    for (Shell shell : Shell.values()) {
      Files.writeString(
          folder.resolve("completion." + KebabCase.ofConstant(shell)),
          completion(shell, commands(args[1])));
    }
    GzipFile.write(folder.resolve("CHANGELOG.md.gz"), Files.readString(Path.of(args[3])));
    GzipFile.write(folder.resolve("changelog.gz"), changes(debianVersion(args[1]), args[4], time));
  }

  private static void writePages(Path folder, ManualPages pages) {
    pages
        .of(commands(pages.version()))
        .forEach((name, source) -> GzipFile.write(folder.resolve(name + ".gz"), source));
  }

  /**
   * Completion scripts are read by a shell and not executed, so a first line with an interpreter is
   * removed.
   */
  private static String completion(Shell shell, CommandSpec root) {
    String script = shell.script(root);
    return script.startsWith("#!") ? script.substring(script.indexOf('\n') + 1) : script;
  }

  /** All commands of the engines on the class path, without plug-ins. */
  static CommandSpec commands(String version) {
    Core core = Main.core(List.of(), Map.of("EC2CLUSTER_PLUGINS", ""));
    return new CommandTree(core, version).whole();
  }

  /**
   * The version as jdeb writes it. Debian sorts {@code ~} first, so a pre-release comes before its
   * release.
   */
  private static String debianVersion(String version) {
    return version.replaceFirst("-", "~");
  }

  /** A change log in the format of deb-changelog(5). */
  private static String changes(String version, String maintainer, OffsetDateTime time) {
    return """
    ec2cluster (%s) stable; urgency=medium

      * What has changed is in CHANGELOG.md.gz beside this file.

     -- %s  %s
    """
        .formatted(
            version,
            maintainer,
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss Z", Locale.ROOT).format(time));
  }
}
