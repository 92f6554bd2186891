/** Small texts by name that are written conditionally, and a folder of them. */
@NullMarked
package io.ec2cluster.internal.os.objects;

import org.jspecify.annotations.NullMarked;
