package io.ec2cluster.doctor;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.InterruptedOperationException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One check of {@code ec2cluster doctor}.
 *
 * @param subject what it checks, in a few words: {@code programs}, {@code port}
 * @param fix what to do if the check ends with an exception; empty if the exception's message says
 *     everything
 * @param look performs the check; must not change anything
 */
public record Inspection(String subject, String fix, Look look) {
  /** Performs a check. */
  @FunctionalInterface
  public interface Look {
    /**
     * Performs the check now. It runs on its own thread, in parallel with other checks, and is
     * interrupted if it takes longer than some seconds. An exception is reported as a problem, with
     * its message as what was found.
     */
    Finding look() throws InterruptedException;
  }

  /**
   * An inspection for permissions that cannot be tested without changing something.
   *
   * @param what the permissions that are not tested
   */
  public static Inspection ofWrites(String what) {
    return new Inspection(
        "permissions to write",
        "",
        () -> Finding.notChecked(what + ": these cannot be tested without changing something"));
  }

  /**
   * Performs the check. An {@link Ec2ClusterException} becomes a problem.
   *
   * @throws InterruptedOperationException if the check was interrupted
   */
  public Finding finding() throws InterruptedException {
    try {
      return look.look();
    } catch (InterruptedOperationException interrupted) {
      throw interrupted;
    } catch (Ec2ClusterException failed) {
      return Finding.problem(String.valueOf(failed.getMessage()), fix);
    }
  }

  /**
   * An inspection that depends on some information. If that cannot be obtained, the check is
   * skipped and refers to another inspection, which reports the reason.
   *
   * @param known supplies the information
   * @param teller the subject of the other inspection
   * @param check performs the check, given the information
   */
  public static <T> Inspection of(
      String subject, String fix, Supplier<T> known, String teller, Function<T, Look> check) {
    return new Inspection(
        subject,
        fix,
        () -> {
          T found;
          try {
            found = known.get();
          } catch (InterruptedOperationException interrupted) {
            throw interrupted;
          } catch (Ec2ClusterException unknown) {
            return Finding.notChecked("another check must pass first: see " + teller);
          }
          return check.apply(found).look();
        });
  }
}
