package io.ec2cluster.postgres.internal.format;

import com.google.common.collect.ImmutableMap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Recovery settings by their names in {@code recovery.conf}, before they are translated for a
 * server version.
 *
 * @param settings the settings in order
 * @param notes remarks for the user
 */
public record RecoverySettings(Map<String, String> settings, List<String> notes) {
  private static final String STANDBY_MODE = "standby_mode";
  private static final String TRIGGER_FILE = "trigger_file";
  private static final String PAUSE = "pause_at_recovery_target";
  private static final String ACTION = "recovery_target_action";
  private static final int LAST_WITH_TRIGGER_FILE = 15;

  public RecoverySettings {
    settings = ImmutableMap.copyOf(settings);
    notes = List.copyOf(notes);
  }

  public Optional<String> find(String name) {
    return Optional.ofNullable(settings.get(name));
  }

  public RecoverySettings with(String name, String value) {
    Map<String, String> changed = new LinkedHashMap<>(settings);
    changed.put(name, value);
    return new RecoverySettings(changed, notes);
  }

  /**
   * The settings by their names in a version. {@code pause_at_recovery_target} became {@code
   * recovery_target_action} in 9.5. In 12 {@code standby_mode} became standby.signal and {@code
   * trigger_file} became {@code promote_trigger_file}, which 16 removed (release notes).
   */
  public RecoverySettings translatedFor(int version) {
    Map<String, String> translated = new LinkedHashMap<>(settings);
    List<String> remarks = new ArrayList<>(notes);
    String pause = translated.remove(PAUSE);
    if (pause != null) {
      translated.putIfAbsent(ACTION, RecoveryTemplate.isOn(pause) ? "pause" : "promote");
    }
    if (version >= PostgresLayout.STANDBY_SIGNAL) {
      translated.remove(STANDBY_MODE);
      String trigger = translated.remove(TRIGGER_FILE);
      if (trigger != null && version <= LAST_WITH_TRIGGER_FILE) {
        translated.put("promote_trigger_file", trigger);
      } else if (trigger != null) {
        remarks.add(
            ("the recovery template names the trigger file %s: PostgreSQL %s knows none, and it "
                    + "was left out; promote with 'ec2cluster promote'")
                .formatted(trigger, version));
      }
    }
    return new RecoverySettings(translated, remarks);
  }

  /** The lines of a settings file. */
  public String lines() {
    StringBuilder text = new StringBuilder();
    settings.forEach((name, value) -> text.append(ConfFile.line(name, value)));
    return text.toString();
  }

  /** Shows only the names, because {@code primary_conninfo} may hold a password. */
  @Override
  public String toString() {
    return "Recovery" + settings.keySet();
  }
}
