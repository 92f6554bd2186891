package io.ec2cluster.internal.settings.syntax;

import io.ec2cluster.internal.os.text.SafeText;

/** Builds paths of keys: {@code dns.zone-id}, {@code hooks.on-failure[0]}. */
public final class KeyPath {
  private static final int LONGEST_KEY = 80;

  private KeyPath() {}

  public static String child(String path, String key) {
    return (path.isEmpty() ? "" : path + ".") + SafeText.plain(key, LONGEST_KEY);
  }

  public static String item(String path, int index) {
    return path + "[" + index + "]";
  }
}
