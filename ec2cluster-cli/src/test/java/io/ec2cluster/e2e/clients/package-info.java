/**
 * Applications with the common clients of Postgres and Redis, and the manual's recipes for them.
 */
@NullMarked
package io.ec2cluster.e2e.clients;

import org.jspecify.annotations.NullMarked;
