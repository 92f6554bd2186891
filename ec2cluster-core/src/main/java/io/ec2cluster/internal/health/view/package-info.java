/**
 * Follows a cluster by asking its agents. The client jar has this package, so it may use only the
 * JDK, SLF4J, and the few classes that the POM of ec2cluster-postgres lists.
 */
@NullMarked
package io.ec2cluster.internal.health.view;

import org.jspecify.annotations.NullMarked;
