/** The v3 API of one etcd member, through the JSON gateway. */
@org.jspecify.annotations.NullMarked
package io.ec2cluster.etcd.internal.api;
