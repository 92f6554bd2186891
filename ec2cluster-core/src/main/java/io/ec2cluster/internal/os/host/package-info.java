/** The machine that a server runs on: its users, memory and init system, and other nodes. */
@NullMarked
package io.ec2cluster.internal.os.host;

import org.jspecify.annotations.NullMarked;
