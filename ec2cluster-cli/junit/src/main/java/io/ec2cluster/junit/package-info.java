/** Real clusters for the tests of an application: see {@link io.ec2cluster.junit.LocalCluster}. */
@NullMarked
package io.ec2cluster.junit;

import org.jspecify.annotations.NullMarked;
