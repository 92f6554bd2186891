/** Roles, and the options and reports of the operations that every role engine has. */
@NullMarked
package io.ec2cluster.role;

import org.jspecify.annotations.NullMarked;
