package io.ec2cluster.e2e.operations;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.e2e.support.ToolResult;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A person who knows no remedy but patience, giving a command again, and the commands that messages
 * name. This person never adds {@code --force}, and accepts a loss only where the manual states it.
 */
final class Operator {
  static final String ACCEPT = "--accept-data-loss";

  /** How long the agents get before the operator reads {@code status}. */
  private static final int PATIENCE_SECONDS = 40;

  private static final int ROUNDS = 4;

  /** How many messages in a row may each lead to another one. */
  private static final int DEPTH = 2;

  private static final Set<String> QUERIES = Set.of("status", "failover", "doctor");

  private final Stage stage;

  /** The last command of each name that the operator has wanted to carry out. */
  private final Map<String, List<String>> given = new HashMap<>();

  private Optional<Instant> mayLoseSince = Optional.empty();

  /** Something that the operator wants to be so. */
  interface Goal {
    /** Throws an {@link AssertionError} that says what is missing. */
    void verify() throws IOException, InterruptedException;
  }

  Operator(Stage stage) {
    this.stage = stage;
  }

  /** From which time on commits may be given up, if a message asks for that. */
  void mayLoseSince(Optional<Instant> time) {
    mayLoseSince = time;
  }

  /** Gives a command on a machine until it has succeeded, or the machine is gone. */
  void carryOut(Machine machine, String... command) throws IOException, InterruptedException {
    carryOut(() -> machine, () -> !machine.site.has(machine), command);
  }

  /** Gives a command until it has succeeded, or has become needless. */
  void carryOut(Supplier<Machine> place, BooleanSupplier needless, String... command)
      throws IOException, InterruptedException {
    given.put(command[0], List.of(command));
    Optional<ToolResult> result = Optional.empty();
    for (int round = 0; round <= ROUNDS && !needless.getAsBoolean(); round++) {
      Machine machine = place.get();
      result =
          machine.isOn() ? Optional.of(stage.run(machine, List.of(command))) : Optional.empty();
      if (result.filter(ended -> ended.exitCode() == 0).isPresent()) {
        return;
      }
      Instant failed = Instant.now();
      stage.awaitCalm();
      if (round > 0) {
        stage.pass(10);
        if (result.isPresent()) {
          follow(machine, result.get(), DEPTH);
        }
        if (!stage.await(10, () -> stage.clients.hasConfirmedSince(machine.site, failed))) {
          readStatus(machine.site);
        }
      }
    }
    if (!needless.getAsBoolean()) {
      throw new AssertionError("no way leads to '%s': %s".formatted(List.of(command), result));
    }
  }

  /** Waits for a goal, and does what {@code status} says if the agents do not reach it. */
  void reach(Site site, Goal goal) throws IOException, InterruptedException {
    for (int round = 1; round < ROUNDS; round++) {
      try {
        await(PATIENCE_SECONDS, goal);
        return;
      } catch (AssertionError missed) {
        Journal.note("the operator looks at %s: %.300s", site, missed);
        readStatus(site);
      }
    }
    await(PATIENCE_SECONDS, goal);
  }

  /** Waits for a goal without doing anything. */
  void await(int seconds, Goal goal) throws IOException, InterruptedException {
    Instant limit = Journal.in(seconds);
    while (true) {
      try {
        goal.verify();
        return;
      } catch (AssertionError notYet) {
        if (Instant.now().isAfter(limit)) {
          throw notYet;
        }
      }
      stage.pass(2);
    }
  }

  private void readStatus(Site site) throws IOException, InterruptedException {
    for (Machine machine : site.machines()) {
      if (machine.isOn() && attempt(machine, List.of("status"), DEPTH)) {
        return;
      }
    }
  }

  /** Runs what a result's messages name, until one such command has succeeded. */
  private boolean follow(Machine reader, ToolResult result, int depth)
      throws IOException, InterruptedException {
    for (Advice advice : Advice.in(result)) {
      List<String> command =
          advice.before().endsWith("the same ")
              ? given.getOrDefault(advice.command().getFirst(), advice.command())
              : advice.command();
      if (command.contains("--force") || (command.contains(ACCEPT) && mayLoseSince.isEmpty())) {
        continue;
      }
      for (Machine machine : advice.places(reader)) {
        if (machine.isOn() && attempt(machine, command, depth - 1)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns whether the command, or one that it has named, has changed something. */
  private boolean attempt(Machine machine, List<String> command, int depth)
      throws IOException, InterruptedException {
    boolean isQuery = QUERIES.contains(command.getLast());
    if (!isQuery) {
      Journal.note("ADVICE %s on %s", command, machine);
    }
    if (command.contains(ACCEPT)) {
      Instant since = mayLoseSince.orElseThrow();
      Instant now = Instant.now();
      stage.clients.acceptLoss(
          commit -> commit.confirmed().isAfter(since) && commit.confirmed().isBefore(now));
    }
    ToolResult result = stage.run(machine, command);
    if (result.exitCode() == 0) {
      return !isQuery;
    }
    if (!isQuery
        && mayLoseSince.isPresent()
        && !command.contains(ACCEPT)
        && result.output().contains(ACCEPT)
        && attempt(
            machine, ImmutableList.<String>builder().addAll(command).add(ACCEPT).build(), 0)) {
      return true;
    }
    return depth > 0 && follow(machine, result, depth);
  }
}
