package io.ec2cluster.etcd.internal.storage;

import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.util.Protobuf;
import java.io.IOException;

/**
 * An alarm in a database. The numbers are those of AlarmMember and AlarmRequest (etcd, rpc.proto).
 */
record StoredAlarm(EtcdId member, long kind) {
  private static final long CORRUPT = 2;
  private static final long DEACTIVATE = 2;

  static StoredAlarm parse(byte[] key) throws IOException {
    Protobuf alarm = Protobuf.parse(key);
    return new StoredAlarm(new EtcdId(alarm.number(1)), alarm.number(2));
  }

  /** An alarm names no member if etcd cannot tell whose data is wrong (etcd, corrupt.go). */
  boolean doubtsDataOf(EtcdId owner) {
    return kind == CORRUPT && (member.equals(owner) || member.equals(EtcdId.NONE));
  }

  Protobuf disarmRequest() {
    return new Protobuf().put(1, DEACTIVATE).put(2, member.bits()).put(3, kind);
  }
}
