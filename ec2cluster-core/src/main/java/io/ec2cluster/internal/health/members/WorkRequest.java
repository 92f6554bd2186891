package io.ec2cluster.internal.health.members;

import com.google.common.base.Ascii;
import com.google.common.base.Enums;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Report.StepOutcome;
import io.ec2cluster.internal.os.text.QueryString;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * A request to one member's agent, and later its answer. A cluster has one record for it, so one
 * request is carried out at a time.
 *
 * @param id distinguishes it from other requests
 * @param member the instance id of the node that is to carry it out
 * @param epoch that of the role record; the request is refused in any other
 * @param successor the instance that a handover is to go to; empty for the most advanced
 * @param acceptsLoss whether the command was given {@code --accept-data-loss}
 * @param expires until when it may be taken; the agent extends this while it works
 * @param outcome present once it is answered
 * @param message the answer's text
 */
public record WorkRequest(
    String id,
    Kind kind,
    String member,
    long epoch,
    Optional<String> successor,
    boolean acceptsLoss,
    Instant expires,
    boolean taken,
    Optional<Outcome> outcome,
    String message) {
  /** Longer than agents take to poll without being woken. */
  static final Duration LIFE = Duration.ofMinutes(1);

  private static final int LONGEST_MESSAGE = 4000;

  /** All that can be requested. */
  public enum Kind {
    /** Try the configuration, change nothing, and answer with {@link MemberFacts}. */
    CHECK,
    /** The same answer, without the trial. */
    REPORT,
    RELOAD,
    RESTART,
    RESTART_PENDING,
    HANDOVER,
    /** Reload with the version that the store of the cluster's configuration is rolling out. */
    CONFIGURE,
    /** A part of a major upgrade. The request has its order in the place of a successor. */
    UPGRADE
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
        successor,
        acceptsLoss,
        now.plus(LIFE),
        isTaken,
        Optional.empty(),
        "");
  }

  /** The same request for something else. */
  public WorkRequest as(Kind other) {
    return new WorkRequest(
        id, other, member, epoch, successor, acceptsLoss, expires, taken, outcome, message);
  }

  /** The answer to a change that is done has text only if a step of it was not: the notes. */
  public WorkRequest answeredBy(Report report) {
    if (isQuestion() || report.outcome() != Outcome.DONE) {
      return answered(report.outcome(), report.conclusion().orElse(report.message()));
    }
    boolean whole =
        report.steps().stream().noneMatch(step -> step.outcome() == StepOutcome.NOT_DONE);
    return answered(Outcome.DONE, whole ? "" : String.join("\n", report.notes()));
  }

  public WorkRequest answered(Outcome result, String text) {
    return new WorkRequest(
        id,
        kind,
        member,
        epoch,
        successor,
        acceptsLoss,
        expires,
        taken,
        Optional.of(result),
        isQuestion() ? text : Ascii.truncate(text, LONGEST_MESSAGE, "..."));
  }

  String text() {
    return QueryString.text(
        Map.of(
            "id",
            id,
            "kind",
            kind.name(),
            "member",
            member,
            "epoch",
            Long.toString(epoch),
            "successor",
            successor.orElse(""),
            "accepts-loss",
            Boolean.toString(acceptsLoss),
            "expires",
            Long.toString(expires.toEpochMilli()),
            "taken",
            Boolean.toString(taken),
            "outcome",
            outcome.map(Outcome::name).orElse(""),
            "message",
            message));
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
                Optional.ofNullable(fields.get("successor")).filter(id -> !id.isEmpty()),
                Boolean.parseBoolean(fields.get("accepts-loss")),
                Instant.ofEpochMilli(QueryString.number(fields, "expires")),
                Boolean.parseBoolean(fields.get("taken")),
                Enums.getIfPresent(Outcome.class, fields.getOrDefault("outcome", "")).toJavaUtil(),
                fields.getOrDefault("message", "")));
  }
}
