/**
 * Schedules of jobs: cron's five fields, their systemd equivalents, and how to write a job's
 * command in a crontab or a unit.
 */
@NullMarked
package io.ec2cluster.internal.os.calendar;

import org.jspecify.annotations.NullMarked;
