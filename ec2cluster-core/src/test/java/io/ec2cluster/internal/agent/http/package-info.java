@NullMarked
package io.ec2cluster.internal.agent.http;

import org.jspecify.annotations.NullMarked;
