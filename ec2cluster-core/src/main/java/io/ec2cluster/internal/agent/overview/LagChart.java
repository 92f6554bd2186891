package io.ec2cluster.internal.agent.overview;

import io.ec2cluster.internal.agent.overview.LagHistory.Lag;
import io.ec2cluster.internal.os.text.Sizes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * How far a replica was behind in the last hour, a step for every minute. Where nothing was
 * recorded, there is a gap.
 *
 * @param replica its instance id
 * @param most the largest lag, in words
 * @param area the path of the filled area
 */
record LagChart(String replica, String most, String area) {
  private static final int WIDTH = 240;
  private static final int HEIGHT = 36;

  /** Less than this fills no chart: a busy cluster is always a little behind. */
  private static final long LEAST_SCALE = 1 << 20;

  private static final int STEP = WIDTH / LagHistory.MINUTES;

  int width() {
    return WIDTH;
  }

  int height() {
    return HEIGHT;
  }

  /** A chart for each replica that was heard of, all in the same scale. */
  static List<LagChart> of(List<String> replicas, Map<String, List<Lag>> lags) {
    List<String> received =
        replicas.stream().filter(id -> !lags.getOrDefault(id, List.of()).isEmpty()).toList();
    long scale =
        received.stream()
            .flatMap(id -> lags.getOrDefault(id, List.of()).stream())
            .mapToLong(Lag::bytes)
            .reduce(LEAST_SCALE, Math::max);
    return received.stream().map(id -> of(id, lags.getOrDefault(id, List.of()), scale)).toList();
  }

  private static LagChart of(String replica, List<Lag> lags, long scale) {
    Lag most = lags.stream().max(Comparator.comparingLong(Lag::bytes)).orElseThrow();
    String when = most.minutesAgo() == 0 ? "now" : most.minutesAgo() + " min ago";
    return new LagChart(
        replica,
        most.bytes() == 0 ? "never behind" : "at most " + Sizes.text(most.bytes()) + ", " + when,
        area(lags, scale));
  }

  /** A lag of nothing is one unit high, so that it differs from a gap. */
  private static String area(List<Lag> lags, long scale) {
    StringBuilder area = new StringBuilder();
    int end = -1;
    for (Lag lag : lags) {
      int x = WIDTH - (lag.minutesAgo() + 1) * STEP;
      if (x != end) {
        area.append(end < 0 ? "" : "V" + HEIGHT).append('M').append(x).append(' ').append(HEIGHT);
      }
      long y = HEIGHT - 1 - Math.round((HEIGHT - 1) * (double) lag.bytes() / scale);
      area.append('V').append(y).append('h').append(STEP);
      end = x + STEP;
    }
    return area.append('V').append(HEIGHT).toString();
  }
}
