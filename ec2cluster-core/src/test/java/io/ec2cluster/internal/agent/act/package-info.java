@NullMarked
package io.ec2cluster.internal.agent.act;

import org.jspecify.annotations.NullMarked;
