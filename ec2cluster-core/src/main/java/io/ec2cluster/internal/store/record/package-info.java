/** The role record, which only one node can win, and its stored form. */
@NullMarked
package io.ec2cluster.internal.store.record;

import org.jspecify.annotations.NullMarked;
