package io.ec2cluster.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Writes numbered rows without a break, to whatever server it is told, and remembers each row that
 * a server acknowledged. What fails is tried with the next number, over a new connection. A
 * replica's refusal keeps the connection, because logins without a pause would take up a core.
 * Closing it stops it.
 */
public class RowWriter implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long PAUSE_MILLIS = 20;

  private final String name;
  private final Supplier<Optional<String>> address;
  private final Opening opening;
  private final List<Acknowledged> acknowledged = new ArrayList<>();
  private final CountDownLatch stop = new CountDownLatch(1);
  private final Thread thread;
  private long next;
  private volatile String lastFailure = "none";

  /** Connects to a server. */
  @FunctionalInterface
  public interface Opening {
    Session open(String address) throws IOException;
  }

  /** A connection to a server. */
  public interface Session extends AutoCloseable {
    /** True once the server has acknowledged the row; false if it allows only reads. */
    boolean write(long id) throws IOException;

    @Override
    void close() throws IOException;
  }

  /**
   * A row that a server acknowledged.
   *
   * @param address the server's
   * @param begun when it was sent, by {@link System#nanoTime}
   * @param ended when it was acknowledged
   */
  public record Acknowledged(long id, String address, long begun, long ended) {}

  public RowWriter(String name, Supplier<Optional<String>> address, Opening opening) {
    this.name = name;
    this.address = address;
    this.opening = opening;
    this.thread = new Thread(this::work, "writer " + name);
    thread.setDaemon(true);
    thread.start();
  }

  /** What was acknowledged up to now, in the order in which it was sent. */
  public List<Acknowledged> acknowledged() {
    synchronized (acknowledged) {
      return List.copyOf(acknowledged);
    }
  }

  /** Waits until a server has acknowledged a row that was sent after this call. */
  public RowWriter awaitProgress() {
    long now = System.nanoTime();
    long end = now + TIMEOUT.toNanos();
    while (acknowledged().stream().noneMatch(row -> row.begun() - now > 0)) {
      assertThat(System.nanoTime() - end)
          .as(
              "writer "
                  + name
                  + ": no row acknowledged since "
                  + TIMEOUT
                  + ", last failure: "
                  + lastFailure)
          .isNegative();
      pause();
    }
    return this;
  }

  /** The longest time between two acknowledged rows: without a writable server. */
  public Duration longestBreak() {
    List<Acknowledged> rows = acknowledged();
    long longest = 0;
    for (int row = 1; row < rows.size(); row++) {
      longest = Math.max(longest, rows.get(row).ended() - rows.get(row - 1).ended());
    }
    return Duration.ofNanos(longest);
  }

  @Override
  public String toString() {
    return name;
  }

  @Override
  public void close() {
    stop.countDown();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  private void work() {
    while (stop.getCount() > 0) {
      address.get().ifPresent(this::writeTo);
      pause();
    }
  }

  /** Until it fails, or the address is another one: clients by name would connect anew. */
  private void writeTo(String server) {
    try (Session session = opening.open(server)) {
      while (stop.getCount() > 0 && address.get().equals(Optional.of(server))) {
        long id = next++;
        long begun = System.nanoTime();
        if (session.write(id)) {
          Acknowledged row = new Acknowledged(id, server, begun, System.nanoTime());
          synchronized (acknowledged) {
            acknowledged.add(row);
          }
        } else {
          lastFailure = server + " allows only reads";
        }
        pause();
      }
    } catch (IOException notNow) {
      // Down, frozen, or going down: only what is acknowledged counts.
      lastFailure = String.valueOf(notNow.getMessage());
    }
  }

  private void pause() {
    try {
      stop.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
