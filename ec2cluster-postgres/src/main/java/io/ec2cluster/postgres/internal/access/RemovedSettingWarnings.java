package io.ec2cluster.postgres.internal.access;

import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.postgres.internal.server.LastWorkingSettings;
import io.ec2cluster.spi.ChangeEffects;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What stays in the server although a change removes it from the configuration. Users, databases
 * and extensions are data, so only a person drops them.
 */
public final class RemovedSettingWarnings {
  private final PostgresSettings after;
  private final List<String> warnings = new ArrayList<>();

  private RemovedSettingWarnings(PostgresSettings after) {
    this.after = after;
  }

  public static ChangeEffects of(PostgresSettings before, PostgresSettings after) {
    RemovedSettingWarnings effects = new RemovedSettingWarnings(after);
    before.users().forEach(effects::user);
    before.databases().forEach(effects::database);
    effects.access(before);
    effects.settings(before.settings());
    return new ChangeEffects(effects.warnings, List.of());
  }

  private void user(String name, PostgresSettings.User before) {
    PostgresSettings.User now = after.users().get(name);
    String role = SqlQuoting.identifier(name);
    if (now == null) {
      warnings.add(
          "the user '%s' is locked out, and its sessions end. Its data stays".formatted(name));
    } else if (before.password().isPresent() && now.password().isEmpty()) {
      warnings.add(
          "the password of the user '%s' stays valid. To remove it, run ALTER ROLE %s PASSWORD NULL on the primary"
              .formatted(name, role));
    }
  }

  private void database(String name, PostgresSettings.Database before) {
    PostgresSettings.Database now = after.databases().get(name);
    String database = SqlQuoting.identifier(name);
    if (now == null) {
      warnings.add(
          "the database '%s' stays, with its data, owner and extensions. To delete it, run DROP DATABASE %s on the primary"
              .formatted(name, database));
      return;
    }
    if (!now.owner().orElse(name).equals(before.owner().orElse(name))) {
      warnings.add(
          "the owner of the database '%s' stays%s. To change it, run ALTER DATABASE %s OWNER TO %s on the primary"
              .formatted(
                  name,
                  before.owner().map(" '%s'"::formatted).orElse(""),
                  database,
                  now.owner().map(SqlQuoting::identifier).orElse("CURRENT_USER")));
    }
    for (String extension : before.extensions()) {
      if (!now.extensions().contains(extension)) {
        warnings.add(
            "the extension '%s' stays in the database '%s'. To remove it, run DROP EXTENSION %s there"
                .formatted(extension, name, SqlQuoting.identifier(extension)));
      }
    }
  }

  private void access(PostgresSettings before) {
    if (!after.hba().containsAll(before.hba())) {
      warnings.add(
          "a line of hba is removed: its clients cannot log in again unless another line admits them, which is not tested. Their sessions stay open. pg_terminate_backend ends them, on each member");
    }
    if (before.password().isPresent() && after.password().isEmpty()) {
      warnings.add(
          "the password of the members' role '%s' stays valid".formatted(before.replicationUser()));
    }
  }

  private void settings(Map<String, String> before) {
    List<String> unknown =
        LastWorkingSettings.differing(before, after.settings()).stream()
            .filter(PostgresSharedKeys::isUnknown)
            .toList();
    if (!unknown.isEmpty()) {
      warnings.add(
          "the servers also restart if an extension reads %s only at the start"
              .formatted(String.join(" or ", unknown)));
    }
  }
}
