package io.ec2cluster.internal.agent.decide;

/**
 * What the agent does next.
 *
 * @param reason why, in plain words
 * @param memory what the next decision has to know
 */
public record Decision(NodeAction action, String reason, NodeMemory memory) {}
