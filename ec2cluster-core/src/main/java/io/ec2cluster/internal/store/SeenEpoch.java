package io.ec2cluster.internal.store;

/**
 * An epoch of the role record in the item of one move. Only a restored table goes back behind it.
 */
record SeenEpoch(String move, long epoch) {
  static final SeenEpoch NONE = new SeenEpoch("", 0);

  static SeenEpoch of(StoredNames names) {
    return new SeenEpoch(names.move(), new RecordFields(names.record()).epoch());
  }

  boolean isAfter(SeenEpoch other) {
    return move.equals(other.move) && epoch > other.epoch;
  }
}
