/** A cluster in several regions: lets members of the other regions in. */
@org.jspecify.annotations.NullMarked
package io.ec2cluster.etcd.internal.regions;
