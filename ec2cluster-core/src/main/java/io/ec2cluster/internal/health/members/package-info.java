/**
 * What members report about their servers, and the requests for planned work that travel with it.
 */
@NullMarked
package io.ec2cluster.internal.health.members;

import org.jspecify.annotations.NullMarked;
