package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.internal.os.host.NodeNote;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.spi.OperationContext;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How far the last roll has come on this instance. Only the instance knows that for sure, because
 * the roll may lose its connection at any moment.
 */
final class ReleaseNote {
  enum Stage {
    /** The roll has not touched the service, or its rollback is complete. */
    UNCHANGED,
    /** {@code elb.deploy} has begun and not succeeded, so what the disk has is not known. */
    DEPLOYING,
    /** The roll has begun to restart the service. */
    CHANGING,
    /**
     * The roll's restart has put the instance back. If it is kept out now, that is not the roll's
     * doing.
     */
    CHANGED,
    /** The rollback command has begun and not succeeded, so what the disk has is not known. */
    REVERTING,
    /** The rollback command has succeeded, and must not run again. */
    REVERTED
  }

  private final NodeNote note;
  private final String roll;

  /** The note of a roll; by default of the last one. */
  ReleaseNote(OperationContext context, Optional<String> roll) {
    this.note = new NodeNote(context, NodeFile.ELB_ROLL.extension());
    this.roll =
        roll.or(() -> note.read().map(text -> text.substring(text.indexOf(' ') + 1))).orElse("");
  }

  Stage stage() {
    Optional<String> text = note.read();
    return Stream.of(Stage.values())
        .filter(stage -> text.equals(Optional.of(text(stage))))
        .findAny()
        .orElse(Stage.UNCHANGED);
  }

  /** Whether the roll or its rollback has done anything here. */
  boolean exists() {
    return note.read().equals(Optional.of(text(stage())));
  }

  void write(Stage stage) {
    note.write(text(stage));
  }

  private String text(Stage stage) {
    return stage + " " + roll;
  }
}
