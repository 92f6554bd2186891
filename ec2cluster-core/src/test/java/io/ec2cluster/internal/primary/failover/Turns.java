package io.ec2cluster.internal.primary.failover;

import static io.ec2cluster.internal.agent.rules.MadeUpRecords.publishedBy;

import io.ec2cluster.internal.primary.admission.AdmissionFacts;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Moment;
import io.ec2cluster.spi.Standing;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Admits and ranks a candidate by answers that are given. */
final class Turns {
  private Turns() {}

  static TakeoverPriority of(
      Heartbeat heartbeat,
      String self,
      Standing own,
      String owner,
      Map<String, Standing> answers,
      Set<String> outdated) {
    return objection(heartbeat, self, own, owner, answers).isPresent()
        ? TakeoverPriority.NEVER
        : TakeoverPriority.rank(heartbeat, self, own, answers, outdated);
  }

  /** For i-2, which wants to replace i-0 and gets no answers. */
  static Optional<String> objection(Heartbeat heartbeat, Standing own) {
    return objection(heartbeat, "i-2", own, "i-0", Map.of());
  }

  static Optional<String> objection(
      Heartbeat heartbeat, String self, Standing own, String owner, Map<String, Standing> answers) {
    return PrimaryAdmission.judge(
        Cause.TAKEOVER,
        Moment.BEFORE_CLAIM,
        new AdmissionFacts(self, own)
            .withRecord(publishedBy(owner, 1))
            .withHeartbeat(heartbeat)
            .withAnswers(() -> answers));
  }
}
