/** The JSON form of records, as in answers and stored files. */
@NullMarked
package io.ec2cluster.internal.os.json;

import org.jspecify.annotations.NullMarked;
