package io.ec2cluster.internal.os.calendar;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.ec2cluster.internal.os.calendar.CronField.Unit;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.time.MonthDay;
import java.time.ZoneId;
import java.time.format.TextStyle;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A schedule in cron's five fields: minute, hour, day of the month, month, day of the week
 * (crontab(5)). If both day fields are restricted, a day needs to match only one of them; if one of
 * them begins with a star, it must match both.
 */
public final class CronCalendar {
  private static final int FIELDS = 5;

  private final CronField minute;
  private final CronField hour;
  private final CronField day;
  private final CronField month;
  private final CronField weekday;

  private CronCalendar(List<String> words) {
    minute = CronField.parse(Unit.MINUTE, words.get(0));
    hour = CronField.parse(Unit.HOUR, words.get(1));
    day = CronField.parse(Unit.DAY, words.get(2));
    month = CronField.parse(Unit.MONTH, words.get(3));
    weekday = CronField.parse(Unit.WEEKDAY, words.get(4));
  }

  /**
   * Parses five fields. Empty if the text has another number of fields, since it may then be a
   * systemd calendar event.
   *
   * @throws IllegalArgumentException if one of the five fields is wrong, or no such day exists
   */
  public static Optional<CronCalendar> find(String text) {
    List<String> words = Splitter.on(CharMatcher.whitespace()).omitEmptyStrings().splitToList(text);
    if (words.size() != FIELDS) {
      return Optional.empty();
    }
    CronCalendar calendar = new CronCalendar(words);
    if (!calendar.isEither() && !calendar.hasDay()) {
      throw new IllegalArgumentException(
          "found day %s of month %s, expected a day that this month has"
              .formatted(calendar.day.text(), calendar.month.text()));
    }
    return Optional.of(calendar);
  }

  private boolean hasDay() {
    return month.values().stream().anyMatch(m -> day.values().first() <= Month.of(m).maxLength());
  }

  /** Whether a day needs to match only one of the two day fields. */
  private boolean isEither() {
    return !day.isStar() && !weekday.isStar();
  }

  /**
   * A time at which both schedules run, for people: {@code Mon 1 Jan, 08:00}. The result is exact
   * without looking at particular years, because within the calendar's 400-year cycle every date,
   * even 29 February, falls on every day of the week.
   */
  public Optional<String> commonMoment(CronCalendar other) {
    Optional<Integer> commonHour = common(hour, other.hour);
    Optional<Integer> commonMinute = common(minute, other.minute);
    if (commonHour.isEmpty() || commonMinute.isEmpty()) {
      return Optional.empty();
    }
    return Arrays.stream(Month.values())
        .flatMap(m -> IntStream.rangeClosed(1, m.maxLength()).mapToObj(d -> MonthDay.of(m, d)))
        .flatMap(date -> Arrays.stream(DayOfWeek.values()).map(weekday -> Map.entry(date, weekday)))
        .filter(at -> hasDay(at.getKey(), at.getValue()))
        .filter(at -> other.hasDay(at.getKey(), at.getValue()))
        .findFirst()
        .map(at -> words(at.getKey(), at.getValue(), commonHour.get(), commonMinute.get()));
  }

  private static Optional<Integer> common(CronField some, CronField others) {
    return some.values().stream().filter(others.values()::contains).findFirst();
  }

  private boolean hasDay(MonthDay date, DayOfWeek of) {
    boolean byDay = day.values().contains(date.getDayOfMonth());
    boolean byWeekday = weekday.values().contains(of.getValue() % 7);
    return month.values().contains(date.getMonthValue())
        && (isEither() ? byDay || byWeekday : byDay && byWeekday);
  }

  private static String words(MonthDay date, DayOfWeek weekday, int hour, int minute) {
    return String.format(
        Locale.ROOT,
        "%s %d %s, %02d:%02d",
        weekday.getDisplayName(TextStyle.SHORT, Locale.ENGLISH),
        date.getDayOfMonth(),
        date.getMonth().getDisplayName(TextStyle.SHORT, Locale.ENGLISH),
        hour,
        minute);
  }

  /**
   * The latest start that is not after a time. As in cron(8), a start that daylight saving skips is
   * made up for, and one that it repeats counts once.
   */
  public Instant lastStart(Instant time, ZoneId zone) {
    for (LocalDate date = LocalDate.ofInstant(time, zone); ; date = date.minusDays(1)) {
      Optional<Instant> start =
          starts(date, zone).filter(at -> !at.isAfter(time)).max(Comparator.naturalOrder());
      if (start.isPresent()) {
        return start.get();
      }
    }
  }

  private Stream<Instant> starts(LocalDate date, ZoneId zone) {
    if (!hasDay(MonthDay.from(date), date.getDayOfWeek())) {
      return Stream.empty();
    }
    return hour.values().stream()
        .flatMap(
            h -> minute.values().stream().map(m -> date.atTime(h, m).atZone(zone).toInstant()));
  }

  /** The five fields. */
  public String fields() {
    return String.join(" ", minute.text(), hour.text(), day.text(), month.text(), weekday.text());
  }

  /**
   * The same schedule as systemd calendar expressions (systemd.time(7), "Calendar Events"). A timer
   * with several expressions elapses when any of them matches. Both cron and systemd use the
   * machine's time zone.
   */
  public List<String> onCalendar() {
    String anyDay = date("*");
    String ofMonth = date(day.isEvery() ? "*" : numbers(day));
    if (!isEither()) {
      return List.of(weekdays() + ofMonth);
    }
    return day.isEvery() || weekday.isEvery()
        ? List.of(anyDay)
        : List.of(ofMonth, weekdays() + anyDay);
  }

  private String date(String days) {
    return "*-"
        + (month.isEvery() ? "*" : numbers(month))
        + "-"
        + days
        + " "
        + (hour.isEvery() ? "*" : numbers(hour))
        + ":"
        + (minute.isEvery() ? "*" : numbers(minute))
        + ":00";
  }

  private static String numbers(CronField field) {
    return field.values().stream()
        .map(value -> String.format(Locale.ROOT, "%02d", value))
        .collect(Collectors.joining(","));
  }

  private String weekdays() {
    return weekday.isEvery()
        ? ""
        : weekday.values().stream().map(CronCalendar::name).collect(Collectors.joining(",")) + " ";
  }

  private static String name(int weekday) {
    return DayOfWeek.of(weekday == 0 ? 7 : weekday).getDisplayName(TextStyle.SHORT, Locale.ENGLISH);
  }

  @Override
  public String toString() {
    return fields();
  }
}
