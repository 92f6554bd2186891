package io.ec2cluster.internal.cloud.fake;

import io.ec2cluster.spi.Presence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;

/** Records the calls by which a node announces its state. Thread-safe. */
public final class FakePresence implements Presence {
  private final List<String> events = Collections.synchronizedList(new ArrayList<>());

  /** Creates one without any calls. */
  public FakePresence() {}

  @Override
  public void working() {
    events.add("working");
  }

  @Override
  public void startingEngine() {
    events.add("starting engine");
  }

  @Override
  public void engineRuns(OptionalLong pid) {
    events.add("engine runs");
  }

  @Override
  public void engineStopped() {
    events.add("engine stopped");
  }

  /** The calls so far, in order, as {@code working}, {@code starting engine} and so on. */
  public List<String> told() {
    synchronized (events) {
      return List.copyOf(events);
    }
  }
}
