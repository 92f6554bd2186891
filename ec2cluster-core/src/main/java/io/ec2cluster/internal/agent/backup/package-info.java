/** When the agent takes backups and tries to restore them. */
@NullMarked
package io.ec2cluster.internal.agent.backup;

import org.jspecify.annotations.NullMarked;
