package io.ec2cluster.simulation.agent;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.MoreCollectors;
import io.ec2cluster.simulation.runtime.Interception;
import io.ec2cluster.simulation.runtime.Interception.Body;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A way to break one rule of the product, and the scenario in which the simulation notices that.
 *
 * @param bodies what methods do instead, by the names that {@link Interception} uses
 * @param symptom the beginning of the failure's message
 */
record Sabotage(
    String rule,
    Map<String, Body> bodies,
    Setup setup,
    Opening opening,
    List<Fault> faults,
    String symptom) {
  static final String TWO_WRITERS = "two servers accept writes";
  static final String LOSS = "confirmed writes are lost";
  static final String FOUNDED_AGAIN = "a published cluster is founded again";
  static final String EMPTY_POOL = "the pool has become empty";
  static final String NO_PRIMARY = "no primary is back";
  static final String NOT_HEALED = "the cluster is not healed";
  static final String PRIMARY_STOPS = "a healthy primary stops";
  static final String WITHOUT_ROLE = "a primary runs without the role";
  static final String RECORD_GOES_BACK = "the role record goes back";
  static final String UNVERIFIED = "clients are sent to a server that is not verified";

  /** A rule, and the methods that are changed to break it. */
  record Breach(String rule, Map<String, Body> bodies) {
    Breach by(String method, Body body) {
      return new Breach(
          rule,
          ImmutableMap.<String, Body>builder().putAll(bodies).put(method, body).buildOrThrow());
    }

    Sabotage shows(String symptom, Setup setup, Opening opening, Fault... faults) {
      return new Sabotage(rule, bodies, setup, opening, List.of(faults), symptom);
    }
  }

  static Breach breaking(String rule) {
    return new Breach(rule, Map.of());
  }

  static List<Sabotage> all() {
    return Stream.of(FailoverSabotages.all(), HealingSabotages.all(), CommandSabotages.all())
        .flatMap(List::stream)
        .toList();
  }

  static Sabotage of(String rule) {
    return all().stream()
        .filter(one -> one.rule.equals(rule))
        .collect(MoreCollectors.onlyElement());
  }

  /** The methods that any of them changes. */
  static Set<String> methods() {
    return all().stream()
        .flatMap(sabotage -> sabotage.bodies.keySet().stream())
        .collect(ImmutableSet.toImmutableSet());
  }

  Scenario scenario(long seed) {
    return new Scenario(seed, setup, opening, faults, 0);
  }

  ScenarioRun.Result play(long seed) {
    return Interception.during(bodies, () -> ScenarioRun.play(scenario(seed)));
  }

  boolean isNoticedIn(ScenarioRun.Result result) {
    return result
        .failure()
        .filter(failure -> String.valueOf(failure.getMessage()).startsWith(symptom))
        .isPresent();
  }
}
