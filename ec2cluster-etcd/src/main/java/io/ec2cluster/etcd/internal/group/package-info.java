/** The nodes that should be one cluster, and which of its members are gone for good. */
@org.jspecify.annotations.NullMarked
package io.ec2cluster.etcd.internal.group;
