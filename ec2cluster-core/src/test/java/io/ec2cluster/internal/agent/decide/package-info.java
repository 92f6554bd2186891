@NullMarked
package io.ec2cluster.internal.agent.decide;

import org.jspecify.annotations.NullMarked;
