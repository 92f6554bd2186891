package io.ec2cluster.spi;

import java.util.List;

/**
 * What a change of the cluster's configuration does that its difference does not show.
 *
 * @param warnings sentences for the operator, such as that a removed user can still log in
 * @param restarts the server settings that need a restart in this change, although their {@link
 *     io.ec2cluster.config.SharedKey} needs none
 */
public record ChangeEffects(List<String> warnings, List<String> restarts) {
  /** Copies the lists. */
  public ChangeEffects {
    warnings = List.copyOf(warnings);
    restarts = List.copyOf(restarts);
  }
}
