/** Tests of planned work. */
@NullMarked
package io.ec2cluster.internal.commands.maintenance;

import org.jspecify.annotations.NullMarked;
