/** Tests of the rules for readers. */
@org.jspecify.annotations.NullMarked
package io.ec2cluster.rds.internal.readers;
