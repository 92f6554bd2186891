/** Checks of {@code doctor} that engines share: folders, disk space, ports and certificates. */
@NullMarked
package io.ec2cluster.internal.os.inspections;

import org.jspecify.annotations.NullMarked;
