/** Threads, time limits, interruptions and retries. */
@NullMarked
package io.ec2cluster.internal.os.threads;

import org.jspecify.annotations.NullMarked;
