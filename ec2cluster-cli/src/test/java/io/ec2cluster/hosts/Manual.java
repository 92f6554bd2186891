package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.documents.Document;
import java.io.IOException;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Follows the manual on hosts, as a reader does. A block of YAML becomes the configuration. A
 * command runs on all nodes at once, and has to succeed; one whose remark begins with "once" runs
 * on the first.
 */
final class Manual {
  static final String CONFIGURATION = "/etc/ec2cluster/config.yaml";

  /** Lets the rest of a script go before the services of all hosts. */
  static final String FAVOURED = "{ echo -10 >/proc/self/autogroup; } 2>/dev/null || true; ";

  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(sh|yaml)\\n(.*?)^ *```$");
  private static final Pattern COPIED = Pattern.compile("(\\S+) +# once; copy it to the others");

  private final List<Host> nodes;

  Manual(List<Host> nodes) {
    this.nodes = nodes;
  }

  /** A block of code: {@code sh} or {@code yaml}. */
  record Block(String language, String text) {}

  /** The blocks between a heading and the next one. */
  static List<Block> section(String page, String heading) throws IOException {
    // The manual's commands name the version of Debian 13.
    String text =
        Document.read(page)
            .text()
            .replace(
                "postgresql-" + Debian.TRIXIE.postgres, "postgresql-" + Debian.CHOSEN.postgres);
    assertThat(text).contains("# " + heading + "\n");
    String section =
        text.substring(text.indexOf("# " + heading + "\n")).replaceFirst("(?s)\n## .*", "");
    return BLOCK.matcher(section).results().map(Manual::block).toList();
  }

  private static Block block(MatchResult found) {
    return new Block(found.group(1), found.group(2).stripIndent());
  }

  /** Copies the package to each node, and installs it as "Getting started" does. */
  void prepareNodes() throws IOException {
    nodes.forEach(node -> node.upload(Program.deb(), "/srv/" + Program.deb().getFileName()));
    follow(section("start/getting-started.md", "Prepare EC2 nodes"));
    nodes.forEach(ClassArchive::install);
  }

  void follow(List<Block> blocks) {
    for (Block block : blocks) {
      if (block.language().equals("yaml")) {
        Await.each(nodes, node -> node.write(CONFIGURATION, block.text()));
      } else {
        block.text().lines().forEach(this::type);
      }
    }
  }

  private void type(String line) {
    if (line.contains("ec2cluster doctor")) {
      // It has a deadline, and all hosts share this machine's processors. So it runs in turn, and
      // with the share of the stand-ins that it asks (sched(7), autogroups).
      nodes.forEach(node -> node.run(FAVOURED + line));
      return;
    }
    if (!line.contains("# once")) {
      Await.each(nodes, node -> node.run("cd /srv; " + line));
      return;
    }
    nodes.get(0).run(line);
    Matcher copied = COPIED.matcher(line);
    if (copied.find()) {
      String archive = nodes.get(0).run("tar -cPz " + copied.group(1) + " | base64 -w0");
      Await.each(nodes, node -> node.run("echo " + archive + " | base64 -d | tar -xPz"));
    }
  }
}
