/** What all parts of the agent use: an engine with its operations, the log, and signals. */
@NullMarked
package io.ec2cluster.internal.agent.common;

import org.jspecify.annotations.NullMarked;
