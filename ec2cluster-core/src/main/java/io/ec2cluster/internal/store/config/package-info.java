/** The cluster's configuration: its store, and this node's copy of a version. */
@NullMarked
package io.ec2cluster.internal.store.config;

import org.jspecify.annotations.NullMarked;
