/** Plug-ins: engines from a folder outside the program, each in its own class loader. */
@NullMarked
package io.ec2cluster.cli.internal.plugin;

import org.jspecify.annotations.NullMarked;
