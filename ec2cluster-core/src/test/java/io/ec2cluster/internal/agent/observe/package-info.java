@NullMarked
package io.ec2cluster.internal.agent.observe;

import org.jspecify.annotations.NullMarked;
