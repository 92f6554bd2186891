package io.ec2cluster.internal.settings;

import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.internal.os.text.SafeText;
import java.util.regex.Pattern;

/** A setting that names a bucket with a prefix, or a folder. */
public final class RepositoryLocation {
  private static final Pattern FORM =
      Pattern.compile("(s3://[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]|(?=/))(/(?!\\.+(/|$))[\\w.=+@-]+)*+");
  private static final int LONGEST = 500;

  private RepositoryLocation() {}

  /** Drops a slash at the end, and refuses what is no location. */
  public static String require(String key, String text) {
    String bare = text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
    if (bare.length() > LONGEST || !FORM.matcher(bare).matches()) {
      throw new InvalidSettingException(
          key,
          "found "
              + SafeText.of(text)
              + ", expected s3://BUCKET/PREFIX or an absolute path, of at most 500 letters, digits"
              + " and _.=+@-");
    }
    return bare;
  }
}
