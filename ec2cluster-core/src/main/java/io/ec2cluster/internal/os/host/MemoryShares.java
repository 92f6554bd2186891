package io.ec2cluster.internal.os.host;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.internal.os.text.QueryString;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns server settings such as {@code 25%} into sizes, in whole megabytes. Immutable. */
public final class MemoryShares {
  /** The detail of a {@link WorkingSettings.Snapshot} that holds {@link #detail}. */
  public static final String DETAIL = "shares";

  private static final Pattern SHARE = Pattern.compile("([+-]?[0-9]{1,9}(?:\\.[0-9]{1,9})?) ?%");
  private static final long MEGABYTE = 1 << 20;

  private final Map<String, Long> largest;

  /**
   * The shares of one engine.
   *
   * @param largest the settings that are sizes of memory, with their upper bounds in megabytes
   */
  public MemoryShares(Map<String, Long> largest) {
    this.largest = ImmutableMap.copyOf(largest);
  }

  /** Whether a value is written as a share. */
  public static boolean isShare(String value) {
    return percent(value).isPresent();
  }

  private static Optional<Double> percent(String value) {
    Matcher share = SHARE.matcher(value.strip());
    return share.matches() ? Optional.of(Double.parseDouble(share.group(1))) : Optional.empty();
  }

  /**
   * Refuses a share that is out of range, or for a setting that is no size of memory.
   *
   * @throws InvalidSettingException for the key {@code settings}
   */
  public void require(String name, String value) {
    Optional<Double> percent = percent(value);
    if (percent.isPresent() && !largest.containsKey(name)) {
      throw new InvalidSettingException(
          "settings",
          "found %s for %s, expected a plain value: a share of the memory is only for %s"
              .formatted(value, name, String.join(", ", new TreeSet<>(largest.keySet()))));
    }
    if (percent.isPresent() && (percent.get() <= 0 || percent.get() > 100)) {
      throw new InvalidSettingException(
          "settings",
          "found %s for %s, expected a share above 0%% and up to 100%%".formatted(value, name));
    }
  }

  /**
   * The settings with sizes in the place of shares.
   *
   * @param memory in bytes; asked only if there is a share
   */
  public Map<String, String> resolve(Map<String, String> settings, LongSupplier memory) {
    Map<String, String> values = new LinkedHashMap<>(settings);
    Map<String, String> shares = shares(settings);
    long bytes = shares.isEmpty() ? 0 : memory.getAsLong();
    shares.forEach((name, share) -> values.put(name, size(name, share, bytes)));
    return values;
  }

  private Map<String, String> shares(Map<String, String> settings) {
    return Maps.filterEntries(
        settings, one -> largest.containsKey(one.getKey()) && isShare(one.getValue()));
  }

  /** In the largest unit that fits, as Postgres shows it. */
  private String size(String name, String share, long memory) {
    long exact = (long) (memory * percent(share).orElseThrow() / 100 / MEGABYTE);
    long megabytes = Math.max(1, Math.min(exact, largest.getOrDefault(name, exact)));
    return megabytes % 1024 == 0 ? megabytes / 1024 + "GB" : megabytes + "MB";
  }

  /** The shares among some settings and the memory that they refer to, for {@link #resized}. */
  public String detail(Map<String, String> settings, LongSupplier memory) {
    Map<String, String> shares = new TreeMap<>(shares(settings));
    return shares.isEmpty() ? "" : memory.getAsLong() + " " + QueryString.text(shares);
  }

  /** Settings that have worked, with the sizes that their shares come to on this machine. */
  public WorkingSettings.Snapshot resized(WorkingSettings.Snapshot kept, LongSupplier memory) {
    List<String> parts = Splitter.on(' ').limit(2).splitToList(kept.detail(DETAIL));
    Long before = Longs.tryParse(parts.get(0));
    if (before == null || parts.size() < 2) {
      return kept;
    }
    Map<String, String> shares = QueryString.parse(parts.get(1));
    Map<String, String> earlier = resolve(shares, () -> before);
    Map<String, String> values = new LinkedHashMap<>(kept.values());
    // A share that has been taken back, or has never had its restart, is not among the values.
    resolve(shares, memory).forEach((name, size) -> values.replace(name, earlier.get(name), size));
    Map<String, String> details = new LinkedHashMap<>(kept.details());
    details.put(DETAIL, detail(shares, memory));
    return new WorkingSettings.Snapshot(values, kept.pending(), details);
  }
}
