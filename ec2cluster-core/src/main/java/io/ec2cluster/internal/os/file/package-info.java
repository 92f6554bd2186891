/**
 * Safe file access: atomic replacement, locks, and protection against links placed by other users.
 */
@NullMarked
package io.ec2cluster.internal.os.file;

import org.jspecify.annotations.NullMarked;
