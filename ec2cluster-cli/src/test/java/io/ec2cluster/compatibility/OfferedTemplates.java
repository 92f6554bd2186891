package io.ec2cluster.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The parameters and outputs of the CloudFormation templates and the Terraform module, which
 * parameters may be left out, and the values that CloudFormation allows.
 */
final class OfferedTemplates {
  private static final Pattern SECTION =
      Pattern.compile("(?ms)^(Parameters|Outputs):$(.*?)(?=^\\w|\\z)");
  private static final Pattern ENTRY = Pattern.compile("(?ms)^  (\\w+):(.*?)(?=^  \\w|\\z)");
  private static final Pattern BLOCK =
      Pattern.compile("(?ms)^((?:variable|output) \"\\w+\")(.*?)^}");
  private static final Pattern DEFAULT = Pattern.compile("(?m)^ +(Default:|default +=)");
  private static final Pattern VALUES = Pattern.compile("AllowedValues: \\[(.*)]");

  private OfferedTemplates() {}

  static SortedSet<String> lines(Path deploy) throws IOException {
    SortedSet<String> lines = new TreeSet<>();
    for (Path file : files(deploy, ".*/cloudformation/\\w+\\.yaml")) {
      for (MatchResult section : SECTION.matcher(Files.readString(file)).results().toList()) {
        String place = deploy.relativize(file) + " " + section.group(1);
        ENTRY.matcher(section.group(2)).results().forEach(entry -> add(lines, place, entry));
      }
    }
    for (Path file : files(deploy, ".*/terraform/\\w+\\.tf")) {
      BLOCK
          .matcher(Files.readString(file))
          .results()
          .forEach(block -> add(lines, "terraform", block));
    }
    return lines;
  }

  private static void add(SortedSet<String> lines, String place, MatchResult entry) {
    String name = place + " " + entry.group(1);
    lines.add(name);
    if (DEFAULT.matcher(entry.group(2)).find()) {
      lines.add(name + " is optional");
    }
    VALUES
        .matcher(entry.group(2))
        .results()
        .flatMap(values -> Stream.of(values.group(1).split(", ", -1)))
        .forEach(value -> lines.add(name + " takes " + value));
  }

  private static List<Path> files(Path deploy, String pattern) throws IOException {
    try (Stream<Path> all = Files.walk(deploy)) {
      return all.filter(file -> file.toString().matches(pattern)).toList();
    }
  }
}
