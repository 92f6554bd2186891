/** The commands that core supplies, with their plans. */
@NullMarked
package io.ec2cluster.internal.commands;

import org.jspecify.annotations.NullMarked;
