package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Setting;
import io.ec2cluster.elb.restart.Post;
import io.ec2cluster.elb.roll.RollBook;
import io.ec2cluster.elb.roll.RollRecord;
import io.ec2cluster.elb.roll.Rolling;
import io.ec2cluster.host.OtherNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * {@code elb roll}: each instance runs {@code elb restart} on itself, first one alone, then several
 * at the same time. The instances keep the floor themselves, by the ledger. This class only decides
 * who begins when.
 */
public final class RollCommand {
  private final OperationContext context;
  private final Options options;
  private final List<String> command;

  /** The options of {@code elb roll}. */
  public record Options(
      @Setting(value = "the service, as its manager knows it on each instance", positional = true)
          String service,
      @Setting("who is restarted first, alone: an instance; default: the first by name")
          Optional<String> canary,
      @Setting("how many at the same time; default: as many as the floor lets be out")
          Optional<Integer> parallel,
      @Setting(
              value = "after how many failures no more instances are restarted",
              defaultValue = "1")
          int maxFailures,
      @Setting(
              value = "continue a roll that was left unfinished: those that failed, then the rest",
              defaultValue = "false")
          boolean resume,
      @Setting(
              value = "forget a roll that was left unfinished, and begin with all",
              defaultValue = "false")
          boolean anew) {
    /** Refuses impossible values. */
    public Options {
      List<InvalidSettingException> found = new ArrayList<>();
      if (parallel.isPresent() && parallel.get() < 1) {
        found.add(
            new InvalidSettingException(
                "parallel", "found " + parallel.get() + ", expected 1 or more"));
      }
      if (maxFailures < 1) {
        found.add(
            new InvalidSettingException(
                "max-failures", "found " + maxFailures + ", expected 1 or more"));
      }
      if (resume && anew) {
        found.add(
            new InvalidSettingException("anew", "found beside --resume, expected one of the two"));
      }
      InvalidSettingException.throwAll(found);
    }
  }

  private RollCommand(OperationContext context, Options options) {
    this.context = context;
    this.options = options;
    this.command = List.of("elb", "restart", options.service());
  }

  /** Plans {@code elb roll}. */
  public static Plan plan(OperationContext context, Options options) throws InterruptedException {
    OtherNode.requireReachable(
        context.settings(), "", "'elb restart %s' on each instance".formatted(options.service()));
    return new RollCommand(context, options).plan();
  }

  private Plan plan() throws InterruptedException {
    RestartFactory factory = new RestartFactory(context, false);
    List<Post> posts = factory.posts(Optional.empty());
    RollBook book = factory.roll(posts.get(0).balancer().id());
    RollRecord record = record(book.read(), factory.now());
    RollFleet fleet = RollFleet.of(context, factory, posts, record.failed());
    int leavers = fleet.maxConcurrent();
    int parallel = Math.min(options.parallel().orElse(leavers), fleet.size());
    List<String> order = fleet.order(record, options.canary());
    Map<String, Member> members = fleet.members(order);
    Duration timeout = fleet.instanceTimeout();
    book.requireRoom(fleet.completed(record));
    factory.warnOfOthers(posts, false);
    Rolling rolling =
        new Rolling(
            book,
            record,
            instance -> restart(Optional.ofNullable(members.get(instance)).orElseThrow(), timeout));

    Plan.Builder plan = Plan.builder();
    plan.step(
        Step.named("write down the roll")
            .description(
                "Of %s on %d instances, %d of them done"
                    .formatted(options.service(), fleet.size(), record.done().size()))
            .action(step -> book.write(record)));
    if (!order.isEmpty()) {
      String first = order.get(0);
      plan.step(
          Step.named("restart " + first)
              .description("Run on " + members.get(first) + ": " + String.join(" ", command))
              .action(step -> canary(rolling, book, first, step)));
    }
    if (order.size() > 1) {
      List<String> others = order.subList(1, order.size());
      plan.step(
          Step.named("restart the others")
              .description(
                  "%d at the same time, until %d have failed: %s"
                      .formatted(parallel, options.maxFailures(), String.join(", ", others)))
              .action(step -> rolling.restart(others, parallel, options.maxFailures(), step)));
    }
    plan.step(
        Step.named("end the roll")
            .description("Remove what was written down")
            .action(step -> book.end()));
    return plan.build();
  }

  /** The record with which this roll begins: a new one, or the unfinished one that it resumes. */
  private RollRecord record(Optional<RollRecord> earlier, long now) {
    String self = context.cloud().metadata().instanceId();
    if (options.resume()) {
      return taken(earlier).takenOverBy(self);
    }
    if (earlier.isPresent() && !options.anew()) {
      RollRecord left = earlier.get();
      throw new RefusedException(
          ("a roll of '%s', begun on %s at %s, is under way or was left unfinished: %d done, "
                  + "failed: %s. If it is no longer running, --resume continues it and --anew forgets "
                  + "it")
              .formatted(
                  left.service(),
                  left.by(),
                  Instant.ofEpochSecond(left.begun()),
                  left.done().size(),
                  left.failed().isEmpty() ? "none" : String.join(", ", left.failed())));
    }
    return RollRecord.begin(options.service(), self, now);
  }

  private RollRecord taken(Optional<RollRecord> earlier) {
    RollRecord left =
        earlier.orElseThrow(
            () ->
                new UsageException(
                    "--resume: no roll was left unfinished; run it without --resume"));
    if (!left.service().equals(options.service())) {
      throw new UsageException(
          "--resume: the roll that was left unfinished is of '%s', not of '%s'"
              .formatted(left.service(), options.service()));
    }
    return left;
  }

  /**
   * Restarts the first instance alone. If it refuses, nothing was touched anywhere, and the record
   * is removed as if the roll had not begun.
   */
  private static void canary(Rolling rolling, RollBook book, String first, StepContext step)
      throws InterruptedException {
    try {
      rolling.restart(List.of(first), 1, 1, step);
    } catch (UsageException | RefusedException refused) {
      if (rolling.record().done().isEmpty()) {
        book.end();
      }
      throw refused;
    }
  }

  private void restart(Member member, Duration timeout) throws InterruptedException {
    OtherNode node = OtherNode.of(context, member);
    node.require(node.run(command, timeout), command);
  }
}
