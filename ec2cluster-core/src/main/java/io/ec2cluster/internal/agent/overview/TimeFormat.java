package io.ec2cluster.internal.agent.overview;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats times for people, as seen from one moment. */
record TimeFormat(Instant now) {
  private static final DateTimeFormatter CLOCK = formatter("HH:mm 'UTC'");
  private static final DateTimeFormatter DAY = formatter("d MMM, HH:mm 'UTC'");
  private static final DateTimeFormatter YEAR = formatter("d MMM yyyy, HH:mm 'UTC'");

  private static DateTimeFormatter formatter(String pattern) {
    return DateTimeFormatter.ofPattern(pattern, Locale.ENGLISH).withZone(ZoneOffset.UTC);
  }

  /** {@code 02:13 UTC}, with the day if that is another one. */
  String at(Instant moment) {
    LocalDate day = LocalDate.ofInstant(moment, ZoneOffset.UTC);
    LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
    return (day.equals(today) ? CLOCK : day.getYear() == today.getYear() ? DAY : YEAR)
        .format(moment);
  }

  /** {@code 3 h ago, at 02:13 UTC}. */
  String ago(Instant moment) {
    return past(moment) + " ago, at " + at(moment);
  }

  /** How long ago: {@code 40 s}, {@code 5 min}, {@code 3 h} or {@code 2 days}. */
  String past(Instant moment) {
    Duration past = Duration.between(moment, now);
    if (past.compareTo(Duration.ofMinutes(1)) < 0) {
      return Math.max(0, past.toSeconds()) + " s";
    }
    if (past.compareTo(Duration.ofHours(2)) < 0) {
      return past.toMinutes() + " min";
    }
    return past.compareTo(Duration.ofDays(2)) < 0 ? past.toHours() + " h" : past.toDays() + " days";
  }
}
