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
  void dropCopy(Migration.Copy copy) throws InterruptedException {
    if (target.has(copy.database())) {
      Fence fence = new Fence(target, copy.database());
      // The limit -2 marks an interrupted DROP, after which ALTER fails (documentation,
      // "pg_database").
      if (fence.access().limit() != -2) {
        fence.close();
      }
      fence.endSessions(sides.server().context().time());
      target.drop(copy.database());
    }
  }

  void remove(Migration.Copy copy, StepContext step) throws InterruptedException {
    removeFromTarget(copy);
    removeFromSource(copy, step);
  }

  /** Needs no source. */
  void removeFromTarget(Migration.Copy copy) throws InterruptedException {
    sides.linkTo(target, copy).unsubscribe();
    if (target.has(copy.database()) && !new Fence(target, copy.database()).isClosed()) {
      sides.publication(target, copy).drop();
    }
  }

  void removeFromSource(Migration.Copy copy, StepContext step) throws InterruptedException {
    sides.linkTo(target, copy).dropSlots(target.system(), step);
    if (!source.has(copy.database())) {
      return;
    }
    Fence fence = new Fence(source, copy.database());
    boolean closes = sides.migration().isSwitched() || fence.isClosed();
    // Only after an interrupted switch. The database stays read-only for that moment.
    boolean visits = !source.hasSession(copy.database()) && fence.isClosed();
    try {
      if (visits) {
        fence.unlock();
      }
      sides.linkTo(source, copy).unsubscribe();
      sides.publication(source, copy).drop();
    } finally {
      if (closes) {
        fence.close();
      }
    }
    if (closes) {
      fence.endSessions(step.time());
    }
  }
}
