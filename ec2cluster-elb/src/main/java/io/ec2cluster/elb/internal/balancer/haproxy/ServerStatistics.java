package io.ec2cluster.elb.internal.balancer.haproxy;

/**
 * One server in the answer to {@code show stat} (management manual, "CSV format").
 *
 * @param name its name
 * @param status its status as text: {@code UP}, {@code UP 1/3}, {@code DOWN}, {@code NOLB}, {@code
 *     DRAIN}, {@code MAINT (via …)}, {@code no check}
 * @param sessions its present sessions
 * @param queued requests that wait for it
 * @param backup whether it serves only if no other server does
 * @param check the result of the last check; empty if there was none
 */
record ServerStatistics(
    String name, String status, long sessions, long queued, boolean backup, String check) {}
