package io.ec2cluster.internal.settings;

import com.google.common.base.Ascii;
import io.ec2cluster.internal.os.text.KebabCase;
import java.util.Arrays;
import java.util.Optional;

/** The host name or address of a node that is published. */
public enum DnsTarget {
  PUBLIC_HOSTNAME,
  LOCAL_HOSTNAME,
  PUBLIC_IPV4,
  LOCAL_IPV4;

  /** The word for it in the settings, which is also the metadata key. */
  public String word() {
    return KebabCase.ofConstant(this);
  }

  /**
   * The target that a word names, in any case and with {@code _} or {@code -}; empty if there is
   * none.
   */
  public static Optional<DnsTarget> named(String text) {
    String word = Ascii.toLowerCase(text.strip()).replace('_', '-');
    return Arrays.stream(values()).filter(target -> target.word().equals(word)).findFirst();
  }
}
