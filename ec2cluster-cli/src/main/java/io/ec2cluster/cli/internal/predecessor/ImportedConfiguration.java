package io.ec2cluster.cli.internal.predecessor;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.internal.settings.ConfigurationText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A configuration converted from the predecessor's settings. Immutable.
 *
 * @param file the file that was read
 * @param values the values of the configuration by key
 * @param notes settings without an equivalent, or with one that behaves differently
 */
public record ImportedConfiguration(String file, Map<String, ?> values, List<Note> notes) {
  /**
   * Advice about the backup job that the predecessor wrote into root's crontab. No setting
   * controlled that job.
   */
  private static final List<String> BACKUP =
      List.of(
          "",
          "The predecessor also put a backup into root's crontab on the primary. Remove that entry",
          "everywhere; where the backup is wanted, this job follows the primary:",
          "schedule:",
          "  - name: backup",
          "    calendar: \"0 */8 * * *\"",
          "    command: [snaptastic, make-snapshots, postgresql]",
          "    user: root");

  /** Copies the collections. */
  public ImportedConfiguration {
    values = ImmutableMap.copyOf(values);
    notes = List.copyOf(notes);
  }

  /**
   * Translates the settings.
   *
   * @throws io.ec2cluster.config.ConfigurationException with every setting that has an invalid
   *     value
   */
  public static ImportedConfiguration of(PythonSettings settings) {
    return new Translation(settings).translate();
  }

  /** The configuration as YAML, with the notes as comments at the top. */
  public String yaml() {
    List<String> comments = new ArrayList<>();
    comments.add("Made by 'ec2cluster config import' of " + file);
    comments.add(
        "Before it is used, switch the predecessor off on every node: see docs/reference/predecessors.md");
    if (!notes.isEmpty()) {
      comments.add("");
      notes.forEach(note -> comments.add("- " + note));
    }
    if (values.containsKey("postgres")) {
      comments.addAll(BACKUP);
    }
    comments.add("");
    return ConfigurationText.yaml(comments, values);
  }
}
