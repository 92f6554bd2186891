/** Requests to etcd that Java's HTTP client cannot make. */
@NullMarked
package io.ec2cluster.etcd.internal.http;

import org.jspecify.annotations.NullMarked;
