/** Answers load balancers, Prometheus and the other agents from the latest samples. */
@NullMarked
package io.ec2cluster.internal.agent.http;

import org.jspecify.annotations.NullMarked;
