/** Reads and writes small values: durations, sizes, names, tables and JSON trees. */
@NullMarked
package io.ec2cluster.internal.os.text;

import org.jspecify.annotations.NullMarked;
