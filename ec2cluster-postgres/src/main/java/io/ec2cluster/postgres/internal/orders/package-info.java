/** What a major upgrade asks of the other members' agents. */
@NullMarked
package io.ec2cluster.postgres.internal.orders;

import org.jspecify.annotations.NullMarked;
