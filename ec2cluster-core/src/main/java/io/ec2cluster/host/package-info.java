/**
 * Access to the machine that an engine runs on: its files, its users' rights, and a server's kill.
 */
@NullMarked
package io.ec2cluster.host;

import org.jspecify.annotations.NullMarked;
