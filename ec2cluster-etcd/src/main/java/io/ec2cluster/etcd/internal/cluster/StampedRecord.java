package io.ec2cluster.etcd.internal.cluster;

/** A founding record as it is stored. */
public record StampedRecord(FoundingRecord record, GroupStamp stamp) {}
