/** Installs jobs that run only on the primary, as cron files or systemd timers. */
@NullMarked
package io.ec2cluster.internal.plan.schedule;

import org.jspecify.annotations.NullMarked;
