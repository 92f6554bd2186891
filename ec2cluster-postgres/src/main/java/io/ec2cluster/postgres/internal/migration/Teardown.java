package io.ec2cluster.postgres.internal.migration;

import io.ec2cluster.spi.StepContext;

/** Removes what a migration has created. Each part can be repeated. */
final class Teardown {
  private final Sides sides;
  private final RemoteSite source;
  private final LocalSite target;

  Teardown(Sides sides) {
    this.sides = sides;
    this.source = sides.source();
    this.target = sides.target();
  }

  void unlink(Migration.Copy copy, StepContext step) throws InterruptedException {
    sides.unlink(target, copy, step);
    sides.unlink(source, copy, step);
  }

  /** Drops this cluster's database. Only while the source is the writer. */
  void dropCopy(Migration.Copy copy, StepContext step) throws InterruptedException {
    if (target.has(copy.database())) {
      Fence fence = new Fence(target, copy.database());
      // The limit -2 marks an interrupted DROP, after which ALTER fails (documentation,
      // "pg_database").
      if (fence.access().limit() != -2) {
        fence.close();
      }
      fence.endSessions(step);
      target.drop(copy.database());
    }
  }

  void remove(Migration.Copy copy, StepContext step) throws InterruptedException {
    removeFromTarget(copy);
    removeFromSource(copy, false, step);
  }

  /** Needs no source. */
  void removeFromTarget(Migration.Copy copy) throws InterruptedException {
    sides.linkTo(target, copy).unsubscribe();
    if (target.has(copy.database()) && !new Fence(target, copy.database()).isClosed()) {
      sides.publication(target, copy).drop();
    }
  }

  /**
   * The slot goes last, because it tells of writes after the switch.
   *
   * @param force whether such writes are only noted
   */
  void removeFromSource(Migration.Copy copy, boolean force, StepContext step)
      throws InterruptedException {
    if (source.has(copy.database())) {
      cleanDatabase(copy, force, step);
    }
    sides.linkTo(target, copy).dropSlots(target.system(), step);
  }

  private void cleanDatabase(Migration.Copy copy, boolean force, StepContext step)
      throws InterruptedException {
    Fence fence = new Fence(source, copy.database());
    Publication publication = sides.publication(source, copy);
    boolean closed = fence.isClosed();
    boolean heldSinceFence = closed && source.hasSession(copy.database());
    if (closed && !heldSinceFence) {
      if (!publication.mayExist()) {
        return;
      }
      fence.enter();
    }
    boolean exists = publication.exists();
    sides.linkTo(source, copy).unsubscribe();
    if (closed || sides.migration().isSwitched()) {
      fence.close();
      fence.endSessions(step);
    }
    if (!heldSinceFence
        && sides.migration().isSwitched()
        && sides.migration().method() == Migration.Method.ONLINE) {
      // Its commit also flushes those of clients that did not wait for theirs.
      fence.close();
      reportWrites(copy, exists, force, step);
    }
    publication.drop();
  }

  /** They are not applied here, where they could overwrite newer rows. */
  private void reportWrites(Migration.Copy copy, boolean published, boolean force, StepContext step)
      throws InterruptedException {
    String in = Problems.in(copy.database());
    SubscriptionLink link = sides.linkTo(target, copy);
    if (!published || link.slot().lost()) {
      step.note(
          in
              + "the source was open for the clean-up, and can no longer tell whether a client has overridden its default of reading only");
      return;
    }
    Problems problems = new Problems();
    problems.add(
        in + "the source has taken writes after the switch in",
        link.tablesWrittenSinceMarker(step),
        "Bring over what is missing, then run 'ec2cluster migrate finish --force'");
    if (!force) {
      problems.refuseIfAny("this cluster stays the writer, but may lack rows");
    }
    problems.all().forEach(step::note);
  }
}
