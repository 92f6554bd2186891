package io.ec2cluster.postgres.internal.backup;

import com.google.common.primitives.Ints;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.primary.steps.RoleRecords;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.postgres.internal.server.OtherVersion;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Backups;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** The backups from before and after major upgrades, as one repository. */
record Generations(Server server, Stanza stanza) {

  /** The generation that a restore reads. */
  Stanza at(Optional<Instant> time) {
    List<Stanza> all = stanza.generations();
    if (time.isEmpty() && stanza.backups().isEmpty() && !all.isEmpty()) {
      throw new RefusedException(
          "the latest state cannot be restored, because the cluster has no backup since it changed its major version. 'ec2cluster backup list' shows the times that can");
    }
    return all.reversed().stream()
        .filter(one -> time.isEmpty() || !time.get().isBefore(one.backups().getFirst().covers()))
        .findFirst()
        .orElse(stanza);
  }

  /** Whether the role record lists the data of each of these as this cluster's. */
  boolean areOurs(String... identities) {
    return RoleRecords.find(server.context())
        .map(DataVersions::new)
        .filter(versions ->
            Stream.of(identities).allMatch(identity -> versions.of(identity).isPresent()))
        .isPresent();
  }

  /** The catalog of the current generation, with the earlier ones before it. */
  Backups.Catalog before(Backups.Catalog current, boolean exact) throws InterruptedException {
    List<Backups.Backup> backups = new ArrayList<>();
    List<Backups.Span> spans = new ArrayList<>();
    Map<String, String> flaws = new HashMap<>(current.flaws());
    Map<String, String> notes = new HashMap<>();
    Optional<Instant> until = Optional.empty();
    for (Stanza generation :
        stanza.generations().stream().filter(one -> !one.isCurrent()).toList()) {
      Archive archive = generation.archive(exact);
      BackupSurvey survey =
          BackupSurvey.of(
              exact ? programsFor(generation).orElse(server) : server,
              generation,
              archive,
              OptionalInt.empty());
      Backups.Catalog earlier =
          (exact ? survey.dated(OptionalInt.empty()) : survey).catalog(archive.notes());
      backups.addAll(earlier.backups());
      for (Backups.Span span : earlier.spans()) {
        spans.add(
            span.latest()
                ? new Backups.Span(
                    span.backup(), span.from(), span.until(), false, Optional.empty())
                : span);
      }
      flaws.putAll(earlier.flaws());
      notes.putAll(earlier.notes());
      until = earlier.logUntil();
    }
    backups.addAll(current.backups());
    spans.addAll(current.spans());
    notes.putAll(current.notes());
    return new Backups.Catalog(
        backups, current.logUntil().isPresent() ? current.logUntil() : until, spans, flaws, notes);
  }

  /** Without its programs, the log of a generation is dated by its files. */
  private Optional<Server> programsFor(Stanza generation) throws InterruptedException {
    try {
      return Optional.of(reading(generation));
    } catch (UsageException missing) {
      return Optional.empty();
    }
  }

  /** This node with the programs that a generation needs. */
  Server reading(Stanza generation) throws InterruptedException {
    Optional<Integer> version = generation.version().map(Ints::tryParse);
    return version.isPresent() ? new OtherVersion(server).find(version.get()) : server;
  }
}
