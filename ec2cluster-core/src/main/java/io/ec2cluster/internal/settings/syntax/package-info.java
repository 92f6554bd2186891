/** Parses YAML and JSON into a tree with line numbers. */
@NullMarked
package io.ec2cluster.internal.settings.syntax;

import org.jspecify.annotations.NullMarked;
