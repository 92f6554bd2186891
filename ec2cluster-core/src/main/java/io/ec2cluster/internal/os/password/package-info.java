/** Passwords from files and by reference, and their rotation. */
@NullMarked
package io.ec2cluster.internal.os.password;

import org.jspecify.annotations.NullMarked;
