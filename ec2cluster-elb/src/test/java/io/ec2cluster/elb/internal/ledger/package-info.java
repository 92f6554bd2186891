@NullMarked
package io.ec2cluster.elb.internal.ledger;

import org.jspecify.annotations.NullMarked;
