@NullMarked
package io.ec2cluster.internal.agent.lease;

import org.jspecify.annotations.NullMarked;
