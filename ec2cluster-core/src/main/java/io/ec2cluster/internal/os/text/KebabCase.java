package io.ec2cluster.internal.os.text;

import com.google.common.base.CaseFormat;
import com.google.common.base.CharMatcher;

/** Converts names of components and constants to the form used in files and options. */
public final class KebabCase {
  private KebabCase() {}

  /**
   * {@code dataDirectory} as {@code data-directory}. A name that would be a word of Java ends with
   * an underscore: {@code for_} as {@code for}.
   */
  public static String ofComponent(String name) {
    return CaseFormat.LOWER_CAMEL.to(
        CaseFormat.LOWER_HYPHEN, CharMatcher.is('_').trimTrailingFrom(name));
  }

  /** {@code LOCAL_IPV4} as {@code local-ipv4}. */
  public static String ofConstant(Enum<?> constant) {
    return CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.LOWER_HYPHEN, constant.name());
  }
}
