/**
 * Clusters of real agents and commands, entered through {@link io.ec2cluster.Ec2Cluster}. Servers,
 * systemd, the watchdog, the network and AWS are models. A {@code Scenario} says what happens, a
 * {@code ScenarioRun} plays it, and {@code Guarantees} judges it. Each {@code Sabotage} breaks one
 * rule of the product, to show that this is noticed.
 */
@NullMarked
package io.ec2cluster.simulation.agent;

import org.jspecify.annotations.NullMarked;
