@NullMarked
package io.ec2cluster.cli.internal.predecessor;

import org.jspecify.annotations.NullMarked;
