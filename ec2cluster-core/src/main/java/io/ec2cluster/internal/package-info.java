/**
 * Core's inside, which only ec2cluster's own modules may use. It can change in any version, and
 * plug-ins cannot see it.
 *
 * <p>Each package uses only those after it: {@code demo}, {@code agent}, {@code commands}, {@code
 * health}, {@code backup}, {@code primary}, {@code plan}, {@code store}, {@code cloud}, {@code
 * settings}, {@code os}.
 */
@NullMarked
package io.ec2cluster.internal;

import org.jspecify.annotations.NullMarked;
