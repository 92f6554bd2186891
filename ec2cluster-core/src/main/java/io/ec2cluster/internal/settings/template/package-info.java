/**
 * Fills templates with variables, in the syntax of Mustache or the predecessor's {@code %(name)s}.
 */
@NullMarked
package io.ec2cluster.internal.settings.template;

import org.jspecify.annotations.NullMarked;
