/** Reads and validates metadata and user data. The content of user data is never shown. */
@NullMarked
package io.ec2cluster.internal.cloud.metadata.text;

import org.jspecify.annotations.NullMarked;
