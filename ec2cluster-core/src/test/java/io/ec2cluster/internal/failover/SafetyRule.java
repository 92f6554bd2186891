package io.ec2cluster.internal.failover;

/** The rules of automatic failover; the simulation has to notice where one is left out. */
enum SafetyRule {
  RECORD("nobody starts as the primary unless the record names it"),
  REWRITTEN("and not until it has rewritten the record"),
  WRITE_LEASE("the primary stops when its write lease ends"),
  WATCHDOG("a process of its own sees to that, not the agent"),
  BEFORE_SENT("an extension counts from before the request was sent"),
  ENDED("a write lease that has ended is not extended"),
  END_FIRST("the write lease gets an end before candidates are named"),
  ALL_PROMISE("without the lease's store every candidate has to promise"),
  MAYBE_NAMED("those too whom only an unanswered heartbeat has named"),
  STILL_FIT("and none may have fallen behind"),
  NAMED("only a named candidate takes the heartbeat lease"),
  STOOD_STILL("after it stood unchanged for failover-after, or was given back"),
  OWN_PROMISE("and after its own last promise"),
  STOPPED_FIRST("it is given back only after the engine has stopped"),
  LOWER_TOKEN("the record is taken only if it bears a lower token"),
  NO_TOKEN("every other write of the record leaves the token out"),
  ENOUGH_ANSWER("where commits wait for replicas, enough candidates say how much data they have"),
  NONE_HAS_MORE("and none of them has more than the one that takes over"),
  NAMED_FIRST("heartbeats name the replicas before commits wait for others"),
  CAUGHT_UP("and leave the former ones out once the others have every earlier commit"),
  AWAITED_FIRST("after a takeover the first commit waits already"),
  WAIVED("where the table holds the role, waivers keep the primary going in its outage"),
  WAIVER_ON_DISK("a waiver outlasts a reboot"),
  WAIVER_COVERS("and covers the heartbeat that had no answer"),
  ALL_BUT_ONE("where a takeover has to be seconded, one candidate's promise may be missing"),
  SECONDED("such a takeover needs another candidate's agreement"),
  SECOND_IS_FREE("which none gives against its own promise or waiver"),
  STREAM_ENDED("nor before it has stopped streaming from the old primary"),
  PROMOTION_GUARDED("a promotion ends with the write lease, and the watchdog outlasts it"),
  RESTARTED("a crashed or fenced engine that nobody has replaced is started again"),
  RESUMED("a takeover that a reboot has cut off is finished"),
  FOLLOWED("a replica turns to each new primary"),
  WITHDRAWN("an invitation does not outlive its handover"),
  BROUGHT_BACK("nor does the stop of the engine"),
  OFFER_TAKEN("a candidate finishes a handover although nobody calls it any more"),
  OFFER_ARMED("an offer keeps the token"),
  INHERITED("the successor names the others in its first write"),
  STAY_NAMED("candidates stay named while servers stop and turn"),
  STANDS_BY("the old primary can take over before it is a replica");

  final String text;

  SafetyRule(String text) {
    this.text = text;
  }
}
