package io.ec2cluster.internal.commands.config;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The comment by which a file from {@code config get} knows the version that it is meant to
 * replace. The store holds texts without it.
 */
record VersionLine(long number, String cluster) {
  private static final Pattern LINE =
      Pattern.compile(
          "(?m)^[ \\t]*#[ \\t]*ec2cluster: based on version (\\d{1,18}) of '(.*?)'.*\\n?");

  /** Empty also for a file from another cluster, whose numbers mean nothing here. */
  static Optional<VersionLine> find(String text, String cluster) {
    return LINE.matcher(text)
        .results()
        .filter(line -> line.group(2).equals(cluster))
        .map(line -> new VersionLine(Long.parseLong(line.group(1)), cluster))
        .findFirst();
  }

  static String removeFrom(String text) {
    return LINE.matcher(text).replaceAll("");
  }

  String addTo(String text) {
    return "# " + words() + ". Keep this line.\n" + removeFrom(text);
  }

  private String words() {
    return "ec2cluster: based on version " + number + " of '" + cluster + "'";
  }

  /** The bytes of a file with another number in this line. Encoding and line ends stay. */
  byte[] renumber(byte[] file, long next) {
    String bytes = new String(file, StandardCharsets.ISO_8859_1);
    for (Charset encoding :
        List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      bytes = bytes.replace(bytes(encoding), new VersionLine(next, cluster).bytes(encoding));
    }
    return bytes.getBytes(StandardCharsets.ISO_8859_1);
  }

  private String bytes(Charset encoding) {
    return new String(words().getBytes(encoding), StandardCharsets.ISO_8859_1);
  }
}
