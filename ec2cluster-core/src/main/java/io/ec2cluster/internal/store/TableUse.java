package io.ec2cluster.internal.store;

/**
 * What an agent that knows format 2 says about its table.
 *
 * @param place its {@link RoleStorage#place}
 * @param readsRole whether its last call of the table was answered, and found the role there
 */
public record TableUse(String place, boolean readsRole) {}
