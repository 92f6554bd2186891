/** How the nodes reach the services of AWS. */
@NullMarked
package io.ec2cluster.internal.cloud.aws.network;

import org.jspecify.annotations.NullMarked;
