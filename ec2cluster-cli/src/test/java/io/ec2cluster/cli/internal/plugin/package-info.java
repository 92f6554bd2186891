@NullMarked
package io.ec2cluster.cli.internal.plugin;

import org.jspecify.annotations.NullMarked;
