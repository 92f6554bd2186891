package io.ec2cluster.etcd.internal.regions;

/**
 * An instance of the group.
 *
 * @param id its instance id
 * @param region its region
 * @param address its public IPv4 address
 */
public record RemoteMember(String id, String region, String address) {}
