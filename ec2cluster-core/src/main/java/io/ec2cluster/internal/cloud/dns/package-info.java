/** The content of a zone and the rules for change batches, and small records as TXT sets. */
@NullMarked
package io.ec2cluster.internal.cloud.dns;

import org.jspecify.annotations.NullMarked;
