package io.ec2cluster.rds.internal.haproxy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.process.ExitText;
import io.ec2cluster.internal.os.text.Sha256;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Commands;
import io.ec2cluster.spi.StepContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The HAProxy file of a cluster, and what HAProxy has read of it. Beside the file, {@code
 * FILE.loaded} holds the checksum of the text that was loaded last. So if a run dies between
 * writing and loading, or a reload fails, the next run sees that HAProxy has not read the file. The
 * checksum is deleted before the file is written, so that it never matches a text that was only
 * loaded earlier.
 *
 * <p>If several processes write at the same time, HAProxy may be reloaded once too often, but never
 * too seldom.
 */
public final class HaproxyFile {
  private static final String PROGRAM = "haproxy";
  private static final int LAST_LINES = 5;

  private final HaproxySettings settings;
  private final Commands commands;
  private final OwnedFiles files;
  private final Machine machine;

  /**
   * A file.
   *
   * @param files writes the file, as this process's own user
   * @param machine the machine on which HAProxy is searched
   */
  public HaproxyFile(
      HaproxySettings settings, Commands commands, OwnedFiles files, Machine machine) {
    this.settings = settings;
    this.commands = commands;
    this.files = files;
    this.machine = machine;
  }

  /** The path of the file. */
  public Path path() {
    return settings.file();
  }

  /** The servers in the file. */
  public Set<String> servers() {
    return ProxyText.servers(text());
  }

  /** The replicas that somebody is leading out now, or was leading out when the process died. */
  public Set<String> leftOut() {
    return ProxyText.leftOut(text());
  }

  /**
   * Whether HAProxy has read this from the file. The note about replicas that are left out is
   * ignored.
   *
   * @throws RefusedException if the file belongs to somebody else
   */
  public boolean isCurrent(Proxy proxy) {
    refuseForeign(proxy);
    String text = ProxyText.effective(text(proxy));
    return ProxyText.effective(text()).equals(text) && isLoaded(text);
  }

  /**
   * Checks, writes and loads what is not in place yet.
   *
   * @return whether there was something to load
   * @throws EnvironmentException if HAProxy rejects the text, which is then not put in place; or if
   *     the reload failed, which the next call repeats
   * @throws RefusedException if the file belongs to somebody else
   */
  public boolean put(StepContext step, Proxy proxy) throws InterruptedException {
    refuseForeign(proxy);
    String wanted = text(proxy);
    String effective = ProxyText.effective(wanted);
    String there = text();
    if (!ProxyText.effective(there).equals(effective)) {
      check(step, wanted);
      OwnedFiles.deleteTree(mark());
    }
    if (!there.equals(wanted)) {
      place(wanted);
    }
    if (isLoaded(effective)) {
      return false;
    }
    reload();
    files.write(mark(), checksum(effective));
    return true;
  }

  private String text(Proxy proxy) {
    return ProxyText.of(proxy, settings);
  }

  private String text() {
    return OwnedFiles.read(path());
  }

  private boolean isLoaded(String text) {
    return settings.reload().isEmpty() || OwnedFiles.read(mark()).equals(checksum(text));
  }

  private Path mark() {
    return path().resolveSibling(path().getFileName() + ".loaded");
  }

  private static String checksum(String text) {
    return Sha256.of(text) + "\n";
  }

  private void refuseForeign(Proxy proxy) {
    String there = text();
    if (!there.isBlank() && !there.startsWith(ProxyText.mark(proxy.cluster()))) {
      throw new RefusedException(
          "%s is there and was not written by ec2cluster for cluster '%s': give 'haproxy: file' another path, or move that file away. Nothing overrides this"
              .formatted(path(), proxy.cluster()));
    }
  }

  /**
   * Checks a sibling whose name does not end with .cfg, so that HAProxy does not read it from a
   * folder.
   */
  private void check(StepContext step, String text) throws InterruptedException {
    Optional<Path> program = program();
    if (program.isEmpty()) {
      step.note("haproxy is not installed here: %s was written unchecked".formatted(path()));
      return;
    }
    Path candidate = files.sibling(path(), "check");
    try {
      files.write(candidate, text);
      List<String> arguments = new ArrayList<>(List.of(program.get().toString(), "-c"));
      settings.main().ifPresent(main -> arguments.addAll(List.of("-f", main.toString())));
      arguments.addAll(List.of("-f", candidate.toString()));
      CommandResult result = commands.run(Command.of(arguments));
      if (!result.succeeded()) {
        throw new EnvironmentException(
            "haproxy -c does not take the new file, and %s stays as it was: it %s"
                .formatted(path(), ExitText.of(result, LAST_LINES)));
      }
    } finally {
      OwnedFiles.deleteTree(candidate);
    }
  }

  /**
   * An existing file keeps its owner, group and mode. Everybody may read a new one, because it
   * holds no secret.
   */
  private void place(String text) {
    if (Files.exists(path())) {
      files.rewrite(path(), text);
      return;
    }
    Path fresh = files.sibling(path(), "new");
    try {
      files.write(fresh, text);
      Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rw-r--r--"));
      OwnedFiles.rename(fresh, path());
    } catch (IOException failure) {
      throw OwnedFiles.failed("writing", path(), failure);
    } finally {
      OwnedFiles.deleteTree(fresh);
    }
  }

  private void reload() throws InterruptedException {
    CommandResult result = commands.run(Command.of(settings.reload()));
    if (!result.succeeded()) {
      throw new EnvironmentException(
          "%s was written, and '%s' %s. HAProxy goes on with what it read before; the same command again reloads it"
              .formatted(
                  path(), String.join(" ", settings.reload()), ExitText.of(result, LAST_LINES)));
    }
  }

  /** cron's search path lacks the folders of administrators' programs. */
  private Optional<Path> program() {
    return machine.searchPathAnd("/usr/local/sbin", "/usr/sbin").stream()
        .map(folder -> folder.resolve(PROGRAM))
        .filter(Files::isRegularFile)
        .filter(Files::isExecutable)
        .findFirst();
  }
}
