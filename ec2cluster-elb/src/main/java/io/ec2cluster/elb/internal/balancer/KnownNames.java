package io.ec2cluster.elb.internal.balancer;

import io.ec2cluster.internal.settings.NameSuggestion;
import java.util.Collection;
import java.util.List;

/** The existing names, for a message to a user who gave another one. */
public final class KnownNames {
  private static final int SHOWN = 10;

  private KnownNames() {}

  /**
   * The end of a sentence: at most ten names, and a suggestion if one is similar to what was typed.
   */
  public static String hint(String typed, Collection<String> known) {
    List<String> names = known.stream().distinct().sorted().toList();
    return listed(names)
        + NameSuggestion.find(typed, names)
            .map(name -> "; did you mean '" + name + "'?")
            .orElse("");
  }

  private static String listed(List<String> names) {
    if (names.isEmpty()) {
      return "there is none at all";
    }
    List<String> shown = names.subList(0, Math.min(SHOWN, names.size()));
    int more = names.size() - shown.size();
    return "there are: " + String.join(", ", shown) + (more > 0 ? " and " + more + " more" : "");
  }
}
