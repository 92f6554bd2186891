package io.ec2cluster.internal.primary.steps;

import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.os.text.QueryString;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/**
 * Tells the agent that a command has stopped the server on purpose, and whether it has to return.
 */
public final class StopNote {
  /** A note that no agent has seen for so long says nothing about why the server is down. */
  private static final Duration VALID = Duration.ofHours(1);

  private static final String AT = "at";
  private static final String SETTINGS = "settings";

  private final StateFile file;

  public StopNote(OperationContext context) {
    this.file = NodeFile.PLANNED_STOP.of(context);
  }

  /** Notes a stop after which the server has to return, with the settings that have worked. */
  public void writeRestart(Instant now, Map<String, String> settings) {
    String at = Long.toString(now.getEpochSecond());
    file.write(QueryString.text(Map.of(AT, at, SETTINGS, QueryString.text(settings))));
  }

  /** Notes the stop of a server that leaves the cluster. The file is empty then. */
  public void writeDeparture() {
    file.write("");
  }

  /** Whether a stop of either kind is noted; false if the state directory cannot be read. */
  public boolean exists() {
    return file.exists();
  }

  /** Like {@link #exists}, but fails if the note cannot be read. */
  public boolean isPresent() {
    return file.find().isPresent();
  }

  /** Whether the server has to be started again. */
  public boolean expectsReturn(Instant now) {
    return !Instant.ofEpochSecond(QueryString.number(fields(), AT)).plus(VALID).isBefore(now);
  }

  /** The settings with which the server ran, as far as a restart changes them. */
  public Map<String, String> settings() {
    return QueryString.parse(fields().getOrDefault(SETTINGS, ""));
  }

  public void delete() {
    file.delete();
  }

  private Map<String, String> fields() {
    return QueryString.parse(file.find().orElse(""));
  }
}
