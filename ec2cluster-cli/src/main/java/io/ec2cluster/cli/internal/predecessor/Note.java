package io.ec2cluster.cli.internal.predecessor;

/**
 * Reports that a setting has no equivalent, or one that behaves differently.
 *
 * @param origin where the setting was found, as {@code file:line:column}; only the file if the
 *     setting is not in it
 * @param setting the setting's name
 * @param message what became of the setting and what to do; never contains a secret
 */
public record Note(String origin, String setting, String message) {
  @Override
  public String toString() {
    return origin + ": " + setting + ": " + message;
  }
}
