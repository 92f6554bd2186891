/** This machine and the Java runtime: files, processes, threads, systemd, TLS and text formats. */
@NullMarked
package io.ec2cluster.internal.os;

import org.jspecify.annotations.NullMarked;
