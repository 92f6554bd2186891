/** Tests of the cluster's configuration. */
@NullMarked
package io.ec2cluster.internal.store.config;

import org.jspecify.annotations.NullMarked;
