package io.ec2cluster.internal.os.file;

import java.util.regex.Pattern;

/** Names for a node's own files. Stored files are found by them, so they must not change. */
public final class FileNames {
  private static final Pattern AWKWARD = Pattern.compile("[^A-Za-z0-9._-]");

  private FileNames() {}

  /** The name {@code CLUSTER-INSTANCE.KIND}. */
  public static String ofNode(String cluster, String instance, String kind) {
    return plain(cluster + "-" + instance) + "." + kind;
  }

  /** A text as it stands in the name of a file. */
  public static String plain(String text) {
    return AWKWARD.matcher(text).replaceAll("_");
  }
}
