package io.ec2cluster.internal.os.text;

import com.google.common.base.Strings;
import java.util.random.RandomGenerator;

/**
 * Creates random texts by which a writer recognises its own write. 64 bits are plenty for one
 * record.
 */
public final class Nonces {
  private Nonces() {}

  /** A new nonce of 16 hexadecimal digits. */
  public static String fresh(RandomGenerator random) {
    return Strings.padStart(Long.toHexString(random.nextLong()), 16, '0');
  }
}
