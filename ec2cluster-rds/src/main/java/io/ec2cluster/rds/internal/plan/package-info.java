/** Plans the changes from the present fleet to the wanted one. */
@NullMarked
package io.ec2cluster.rds.internal.plan;

import org.jspecify.annotations.NullMarked;
