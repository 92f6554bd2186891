package io.ec2cluster.etcd.internal.api;

/**
 * The id of a member or of a cluster: an unsigned number of 64 bits. etcd's messages and {@code
 * etcdctl} write it in hexadecimal, the JSON gateway in decimal.
 */
public record EtcdId(long bits) implements Comparable<EtcdId> {
  /** No member: the leader in a status that knows none. */
  public static final EtcdId NONE = new EtcdId(0);

  private static final int HEXADECIMAL = 16;

  /** Parses an id as etcd's messages write it. */
  public static EtcdId ofHex(String text) {
    return new EtcdId(Long.parseUnsignedLong(text, HEXADECIMAL));
  }

  /** The id as the JSON gateway takes it. */
  public String decimal() {
    return Long.toUnsignedString(bits);
  }

  /** The id as etcd's messages write it. */
  public String hex() {
    return Long.toHexString(bits);
  }

  @Override
  public int compareTo(EtcdId other) {
    return Long.compareUnsigned(bits, other.bits);
  }

  @Override
  public String toString() {
    return hex();
  }
}
