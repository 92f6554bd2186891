package io.ec2cluster.internal.os.text;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableMap;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a time with its zone as ISO 8601, Postgres's log, git or {@code date} write it. */
public final class Timestamps {
  private static final Pattern FORM =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d)[Tt ](\\d\\d:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?) ?([+-][\\d:]{2,8}|[A-Za-z]{1,4})");

  /** Abbreviations that have one meaning in the time zone database, unlike CST, IST or PST. */
  private static final ImmutableMap<String, Integer> HOURS =
      ImmutableMap.<String, Integer>builder()
          .put("Z", 0)
          .put("UTC", 0)
          .put("GMT", 0)
          .put("WET", 0)
          .put("WEST", 1)
          .put("BST", 1)
          .put("CET", 1)
          .put("CEST", 2)
          .put("EET", 2)
          .put("EEST", 3)
          .put("JST", 9)
          .put("KST", 9)
          .put("AEST", 10)
          .put("AEDT", 11)
          .put("EDT", -4)
          .put("EST", -5)
          .put("MDT", -6)
          .put("MST", -7)
          .put("PDT", -7)
          .buildOrThrow();

  private Timestamps() {}

  /** Empty if it is no such time. */
  public static Optional<Instant> parse(String text) {
    Matcher parts = FORM.matcher(text.strip());
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      Integer hours = HOURS.get(Ascii.toUpperCase(parts.group(3)));
      return Optional.of(
          LocalDateTime.parse(parts.group(1) + "T" + parts.group(2).replace(',', '.'))
              .toInstant(
                  hours == null ? ZoneOffset.of(parts.group(3)) : ZoneOffset.ofHours(hours)));
    } catch (DateTimeException wrong) {
      return Optional.empty();
    }
  }
}
