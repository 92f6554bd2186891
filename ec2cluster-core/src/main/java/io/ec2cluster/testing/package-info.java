/**
 * A cluster and an operation's context in memory, for tests of applications and engines. The
 * contract tests are a separate artifact.
 */
@NullMarked
package io.ec2cluster.testing;

import org.jspecify.annotations.NullMarked;
