package io.ec2cluster.postgres.internal.backup;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.postgres.internal.format.TimelineHistory;
import io.ec2cluster.postgres.internal.server.Server;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One look at the archive that a source writes to now, and reads its mark from. A major upgrade
 * begins a new one, which may have no backup yet.
 *
 * @param stanza the source's name
 * @param identity the system identifier of its data
 * @param mark see {@link Site#REPLACED}; blank without one
 * @param lastSegments the name of the last segment of each timeline
 * @param lastArchived when the newest of those was archived, if that is known
 */
public record SourceArchive(
    String stanza,
    String identity,
    String mark,
    Set<String> lastSegments,
    Optional<Instant> lastArchived) {
  /** Refuses a location that no cluster has archived to. */
  public static SourceArchive read(Server server, String location) throws InterruptedException {
    Stanza stanza = Stanza.read(server, location);
    String identity =
        stanza
            .identity()
            .orElseThrow(() ->
                new RefusedException(
                    "postgres.standby.from: found no archive in %s, expected the backup.to of another cluster"
                        .formatted(location)));
    Archive archive = stanza.archive(false);
    ArchivedLog log = archive.log(stanza.segmentSize(), server.context().time());
    Set<String> last =
        log.timelines().stream()
            .map(timeline ->
                log.name(
                    timeline, log.along(TimelineHistory.none(timeline)).span().upperEndpoint() - 1))
            .collect(Collectors.toUnmodifiableSet());
    return new SourceArchive(
        stanza.name(),
        identity,
        archive.read(Site.REPLACED).orElse(""),
        last,
        last.stream()
            .flatMap(name -> log.archivedAt(name).stream())
            .max(Comparator.naturalOrder()));
  }

  /** Whether the cluster of a location has ever had data with this system identifier. */
  public static boolean hasHad(Server server, String location, String identity)
      throws InterruptedException {
    return PgBackRestJson.parse(Stanza.askOften(server, location, List.of("--output=json", "info")))
        .stream()
        .flatMap(stanza -> stanza.at("db").items().stream())
        .anyMatch(data -> data.text("system-id").equals(identity));
  }

  /** Writes the mark, which is all that a standby cluster ever writes to its source. */
  public static void mark(Server server, String location, String stanza, String text)
      throws InterruptedException {
    Archive.write(server, location, stanza, Site.REPLACED, text);
  }
}
