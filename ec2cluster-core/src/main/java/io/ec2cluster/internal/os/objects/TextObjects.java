package io.ec2cluster.internal.os.objects;

import java.util.Optional;

/**
 * Small texts by name. A call that cannot be answered throws an {@link
 * io.ec2cluster.EnvironmentException}. Thread-safe.
 */
public interface TextObjects {
  /** The most bytes of a text. */
  int LARGEST = 4 << 20;

  /**
   * A text as it was read.
   *
   * @param tag changes whenever the text does
   */
  record Found(String text, String tag) {}

  /** Empty only if the store itself says that there is no such text. */
  Optional<Found> read(String name);

  /**
   * Writes a text, unless it is no longer as it was seen.
   *
   * @param seen empty if there must be none yet
   * @return the text as it is stored; empty if another writer was first
   */
  Optional<Found> write(String name, Optional<Found> seen, String text);

  /**
   * The same objects, for writing a text that may be secret. In a bucket, all are private anyway.
   */
  default TextObjects confidential(boolean secret) {
    return this;
  }
}
