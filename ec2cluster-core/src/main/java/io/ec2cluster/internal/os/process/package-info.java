/**
 * Runs external programs: prepares their environment, waits for them, captures their output and
 * ends them.
 */
@NullMarked
package io.ec2cluster.internal.os.process;

import org.jspecify.annotations.NullMarked;
