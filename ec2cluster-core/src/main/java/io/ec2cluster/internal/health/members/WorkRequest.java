package io.ec2cluster.internal.health.members;

import static java.util.Map.entry;

import com.google.common.base.Ascii;
import com.google.common.base.Enums;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Report.StepOutcome;
import io.ec2cluster.internal.os.text.QueryString;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A request to one member's agent, and later its answer. A cluster has one record for it, so one
 * request is carried out at a time.
 *
 * @param id distinguishes it from other requests
 * @param member the instance id of the node that is to carry it out
 * @param epoch that of the role record; the request is refused in any other
 * @param argument what its {@link Kind} needs to know
 * @param acceptsLoss whether the command was given {@code --accept-data-loss}
 * @param expires until when it may be taken; the agent extends this while it works
 * @param outcome present once it is answered
 * @param busy whether the answer is a refusal because another operation had the node's lock
 * @param message the answer's text
 */
public record WorkRequest(
    String id,
    Kind kind,
    String member,
    long epoch,
    Optional<String> argument,
    boolean acceptsLoss,
    Instant expires,
    boolean taken,
    Optional<Outcome> outcome,
    boolean busy,
    String message) {
  /** Longer than agents take to poll without being woken. */
  static final Duration LIFE = Duration.ofMinutes(1);

  private static final int LONGEST_MESSAGE = 4000;

  /** Begins a line of an answer that says what the member has left undone. */
  private static final String LEFT = "not done: ";

  /** The argument's stored name, which earlier versions read. */
  private static final String ARGUMENT = "successor";

  /** All that can be requested. */
  public enum Kind {
    /** Try the configuration, change nothing, and answer with {@link MemberFacts}. */
    CHECK,
    /** The same answer, without the trial. */
    REPORT,
    RELOAD,
    RESTART,
    RESTART_PENDING,
    /** The argument is the successor's instance id. Without one it is the most advanced replica. */
    HANDOVER,
    /** Reload with the version that the store of the cluster's configuration is rolling out. */
    CONFIGURE,
    /** A part of a major upgrade. The argument is the engine's order. */
    UPGRADE,
    /** Take a backup. With an argument, the backup is kept until somebody releases it. */
    BACKUP
  }

  /** Whether it changes nothing. */
  public boolean isQuestion() {
    return kind == Kind.CHECK || kind == Kind.REPORT;
  }

  /** Whether it waits for its agent, or is being carried out. */
  public boolean isLive(Instant now) {
    return outcome.isEmpty() && now.isBefore(expires);
  }

  /** The same request with a new life, taken or not. */
  public WorkRequest renewed(boolean isTaken, Instant now) {
    return new WorkRequest(
        id,
        kind,
        member,
        epoch,
        argument,
        acceptsLoss,
        now.plus(LIFE),
        isTaken,
        Optional.empty(),
        false,
        "");
  }

  /** The same request for something else. */
  public WorkRequest as(Kind other) {
    return new WorkRequest(
        id, other, member, epoch, argument, acceptsLoss, expires, taken, outcome, busy, message);
  }

  /**
   * The answer to a change that is done has its notes, if it is a backup or a step was not done.
   */
  public WorkRequest answeredBy(Report report) {
    if (isQuestion() || report.outcome() != Outcome.DONE) {
      return answered(report.outcome(), report.conclusion().orElse(report.message()));
    }
    boolean silent =
        kind != Kind.BACKUP
            && report.steps().stream().noneMatch(step -> step.outcome() == StepOutcome.NOT_DONE);
    List<String> left = report.left();
    Stream<String> lines =
        Stream.concat(
            left.stream().map(what -> LEFT + what),
            report.notes().stream().filter(note -> !left.contains(note)));
    return answered(Outcome.DONE, silent ? "" : lines.collect(Collectors.joining("\n")));
  }

  /** What the member has left undone of a change that has run to its end. */
  public List<String> left() {
    return message
        .lines()
        .filter(line -> line.startsWith(LEFT))
        .map(line -> "on " + member + ": " + line.substring(LEFT.length()))
        .toList();
  }

  /** The other lines of that answer. */
  List<String> notes() {
    return message
        .lines()
        .filter(line -> !line.startsWith(LEFT))
        .map(line -> "on " + member + ": " + line)
        .toList();
  }

  /** The answer if another operation has the node's lock. */
  public WorkRequest answeredAsBusy(String text) {
    return answered(Outcome.REFUSED, true, text);
  }

  public WorkRequest answered(Outcome result, String text) {
    return answered(result, false, text);
  }

  private WorkRequest answered(Outcome result, boolean isBusy, String text) {
    return new WorkRequest(
        id,
        kind,
        member,
        epoch,
        argument,
        acceptsLoss,
        expires,
        taken,
        Optional.of(result),
        isBusy,
        isQuestion() ? text : Ascii.truncate(text, LONGEST_MESSAGE, "..."));
  }

  String text() {
    return QueryString.text(
        Map.ofEntries(
            entry("id", id),
            entry("kind", kind.name()),
            entry("member", member),
            entry("epoch", Long.toString(epoch)),
            entry(ARGUMENT, argument.orElse("")),
            entry("accepts-loss", Boolean.toString(acceptsLoss)),
            entry("expires", Long.toString(expires.toEpochMilli())),
            entry("taken", Boolean.toString(taken)),
            entry("outcome", outcome.map(Outcome::name).orElse("")),
            entry("busy", Boolean.toString(busy)),
            entry("message", message)));
  }

  /** Empty unless it is of a kind that this version knows. */
  static Optional<WorkRequest> parse(String text) {
    Map<String, String> fields = QueryString.parse(text);
    return Enums.getIfPresent(Kind.class, fields.getOrDefault("kind", ""))
        .toJavaUtil()
        .map(kind ->
            new WorkRequest(
                fields.getOrDefault("id", ""),
                kind,
                fields.getOrDefault("member", ""),
                QueryString.number(fields, "epoch"),
                Optional.ofNullable(fields.get(ARGUMENT)).filter(given -> !given.isEmpty()),
                Boolean.parseBoolean(fields.get("accepts-loss")),
                Instant.ofEpochMilli(QueryString.number(fields, "expires")),
                Boolean.parseBoolean(fields.get("taken")),
                Enums.getIfPresent(Outcome.class, fields.getOrDefault("outcome", "")).toJavaUtil(),
                Boolean.parseBoolean(fields.get("busy")),
                fields.getOrDefault("message", "")));
  }
}
