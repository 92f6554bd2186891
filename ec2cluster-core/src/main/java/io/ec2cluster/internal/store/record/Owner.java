package io.ec2cluster.internal.store.record;

/**
 * The node that holds a role record.
 *
 * @param instanceId its identity, which survives a reboot, while host name and address may change
 * @param address host name or address where the other nodes reach its engine
 * @param port the engine's port
 */
public record Owner(String instanceId, String address, int port) {
  /**
   * Checks that the texts are not blank and hold no white space, quotes or control characters, and
   * that the port is 0 to 65535.
   */
  public Owner {
    RoleRecordChecks.check("owner instance id", instanceId);
    RoleRecordChecks.check("owner address", address);
    if (port < 0 || port > 65535) {
      throw new IllegalArgumentException(port + " is not a port: expected 0 to 65535");
    }
  }

  @Override
  public String toString() {
    return instanceId + " (" + address + ":" + port + ")";
  }
}
