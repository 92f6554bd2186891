/** etcd's files: reads its log and database, and makes a new cluster's data of them. */
@NullMarked
package io.ec2cluster.etcd.internal.storage;

import org.jspecify.annotations.NullMarked;
