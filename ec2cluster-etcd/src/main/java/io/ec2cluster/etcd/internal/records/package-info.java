/**
 * The DNS records of a cluster: which there should be, which there are, and how they are changed.
 */
@org.jspecify.annotations.NullMarked
package io.ec2cluster.etcd.internal.records;
