package io.ec2cluster.postgres.internal.upgrade;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.text.SafeText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Which relation or tablespace of the old data is which of the new. Whole relations are listed, and
 * not files, because a replica's forks and segments need not be the primary's.
 *
 * @param paths the path in the new data by that in the old. A shell needs no quotes for them
 */
record Links(Map<String, String> paths) {
  private static final Pattern TABLESPACE = Pattern.compile("pg_tblspc/\\d++");
  private static final Pattern RELATION =
      Pattern.compile("(?:base|global|pg_tblspc/\\d++/PG_\\d++_\\d++)(?:/\\d++){1,2}");

  /** A relation's number, fork and segment (documentation, "Database File Layout"). */
  private static final Pattern FILE = Pattern.compile("(\\d++)((?:_fsm|_vm|_init)?(?:\\.\\d++)?)");

  private static final String UNLOGGED = "_init";
  private static final int FILES_PER_CALL = 1000;

  private static final String PLACE =
      """
      place=$(readlink old/%1$s)
      place=${place%%/ec2cluster-old-*}/ec2cluster-new
      rm -rf "$place"
      cp -a spaces/%3$s "$place"
      ln -sfn "$place" new/%2$s
      """;

  Links {
    paths = new TreeMap<>(paths);
    paths.forEach((from, to) -> {
      if (!isPair(TABLESPACE, from, to) && !isPair(RELATION, from, to)) {
        throw new EnvironmentException(
            "the primary's catalogs name %s and %s, expected the paths of a table or a tablespace"
                .formatted(SafeText.of(from), SafeText.of(to)));
      }
    });
  }

  private static boolean isPair(Pattern form, String from, String to) {
    return form.matcher(from).matches() && form.matcher(to).matches();
  }

  /** From all linked files. The first file of a relation stands for the others. */
  static Links among(Map<String, String> files) {
    return new Links(Maps.filterKeys(files, path -> !path.matches(".*(_fsm|_vm|\\.\\d+)")));
  }

  static Links parse(String text) {
    return new Links(Splitter.on('\n').omitEmptyStrings().withKeyValueSeparator(' ').split(text));
  }

  String text() {
    return Joiner.on('\n').withKeyValueSeparator(' ').join(paths);
  }

  /**
   * A script for the {@link Workspace} that links a replica's files from {@code old} to {@code
   * new}. It is safe to repeat. A replica has nothing to link of an unlogged table.
   *
   * @param data the replica's data, which has replayed all of the old primary's log
   * @throws RefusedException if that data lacks a relation or a tablespace
   */
  String script(Path data) {
    StringBuilder script = new StringBuilder("set -e\n");
    ListMultimap<String, String> suffixes = suffixesIn(data);
    // One call links all files that keep their names, as they do from version 15 on.
    ListMultimap<String, String> byFolder = ArrayListMultimap.create();
    StringBuilder renamed = new StringBuilder();
    paths.forEach((from, to) -> {
      if (TABLESPACE.matcher(from).matches()) {
        require(Files.isSymbolicLink(data.resolve(from)), data, from);
        script.append(PLACE.formatted(from, to, nameOf(to)));
      } else if (!suffixes.containsEntry(from, UNLOGGED)) {
        require(suffixes.containsEntry(from, ""), data, from);
        for (String suffix : suffixes.get(from)) {
          if (nameOf(from).equals(nameOf(to))) {
            byFolder.put(folderOf(to), "old/" + from + suffix);
          } else {
            renamed.append("ln -f old/%s%s new/%s%s\n".formatted(from, suffix, to, suffix));
          }
        }
      }
    });
    for (String folder : byFolder.keySet()) {
      for (List<String> files : Lists.partition(byFolder.get(folder), FILES_PER_CALL)) {
        script.append("ln -f -t new/%s %s\n".formatted(folder, String.join(" ", files)));
      }
    }
    return script.append(renamed).toString();
  }

  /** What follows each relation's path in the names of its files. */
  private ListMultimap<String, String> suffixesIn(Path data) {
    ListMultimap<String, String> suffixes = ArrayListMultimap.create();
    paths.keySet().stream()
        .filter(RELATION.asMatchPredicate())
        .map(Links::folderOf)
        .distinct()
        .forEach(folder -> {
          for (Path file : FileAccess.listIfPresent(data.resolve(folder), "*")) {
            Matcher name = FILE.matcher(file.toFile().getName());
            if (name.matches()) {
              suffixes.put(folder + "/" + name.group(1), name.group(2));
            }
          }
        });
    return suffixes;
  }

  private static void require(boolean present, Path data, String path) {
    if (!present) {
      throw new RefusedException(
          "%s is missing, and the primary has it: run 'ec2cluster rejoin --reclone' on this replica, then upgrade again"
              .formatted(data.resolve(path)));
    }
  }

  private static String folderOf(String path) {
    return path.substring(0, path.lastIndexOf('/'));
  }

  private static String nameOf(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }
}
