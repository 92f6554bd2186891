/** What several packages of this module share. */
@NullMarked
package io.ec2cluster.etcd.internal.util;

import org.jspecify.annotations.NullMarked;
