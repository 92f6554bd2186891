/** Nodes as members, for the plans, the agent and the engines alike. */
@NullMarked
package io.ec2cluster.internal.shared.member;

import org.jspecify.annotations.NullMarked;
