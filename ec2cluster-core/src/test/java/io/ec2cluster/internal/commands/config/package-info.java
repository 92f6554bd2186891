/** Tests of the cluster's configuration. */
@NullMarked
package io.ec2cluster.internal.commands.config;

import org.jspecify.annotations.NullMarked;
