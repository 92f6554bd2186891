package io.ec2cluster.testing.standin;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The share of the long tests that this commit runs. The number {@code ec2cluster.test.share} in
 * the parent's POM chooses it, so a commit runs the same tests on every day and machine. With
 * {@code ec2cluster.test.full} (Maven's profile {@code full}) everything is due.
 *
 * <p>What is left out is listed in the module's {@code target/left-out.txt}.
 */
public final class Share {
  private static final boolean FULL = Boolean.getBoolean("ec2cluster.test.full");
  private static final long NUMBER = Long.getLong("ec2cluster.test.share", 0);
  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private Share() {}

  /**
   * Seeds that follow each other.
   *
   * @param first the lowest
   * @param count how many
   */
  public record Seeds(long first, long count) {
    /** Those that are due, if they are divided among so many shares. */
    public Seeds due(int shares) {
      if (FULL) {
        return this;
      }
      long due = count / shares;
      leaveOut(STACK.getCallerClass(), count - due, count, "seeds");
      return new Seeds(first + due * Math.floorMod(NUMBER, shares), due);
    }
  }

  /** The cases that are due, if they are dealt out in turn among so many shares. */
  public static <T> List<T> of(List<T> cases, int shares) {
    List<T> due =
        IntStream.range(0, cases.size())
            .filter(number -> isDue(number, shares))
            .mapToObj(cases::get)
            .toList();
    leaveOut(STACK.getCallerClass(), cases.size() - due.size(), cases.size(), "cases");
    return due;
  }

  /** Whether the test with this number is due, if tests are dealt out among so many shares. */
  public static boolean isDue(String test, int number, int shares) {
    boolean due = isDue(number, shares);
    if (!due) {
      leaveOut(test);
    }
    return due;
  }

  /** The seed of a test that draws its faults: {@code ec2cluster.test.seed}, else the share's. */
  public static long seed() {
    return Long.getLong("ec2cluster.test.seed", NUMBER);
  }

  private static boolean isDue(int number, int shares) {
    return FULL || Math.floorMod(number, shares) == Math.floorMod(NUMBER, shares);
  }

  private static void leaveOut(Class<?> test, long some, long all, String what) {
    if (some > 0) {
      leaveOut("%s: %d of %d %s".formatted(test.getSimpleName(), some, all, what));
    }
  }

  private static void leaveOut(String line) {
    try {
      Path folder = Files.createDirectories(Path.of("target"));
      Files.writeString(folder.resolve("left-out.txt"), line + "\n", CREATE, APPEND);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
