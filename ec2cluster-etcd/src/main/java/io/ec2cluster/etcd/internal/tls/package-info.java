/** Certificates and keys of the members: their files, checks, and connections with them. */
@org.jspecify.annotations.NullMarked
package io.ec2cluster.etcd.internal.tls;
