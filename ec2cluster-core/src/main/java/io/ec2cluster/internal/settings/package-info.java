/** Binds the configuration's tree of nodes, and command-line options, to settings records. */
@NullMarked
package io.ec2cluster.internal.settings;

import org.jspecify.annotations.NullMarked;
