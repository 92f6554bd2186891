/** Random operations on Postgres clusters with a fault among them, and the clients that judge. */
@NullMarked
package io.ec2cluster.e2e.operations;

import org.jspecify.annotations.NullMarked;
