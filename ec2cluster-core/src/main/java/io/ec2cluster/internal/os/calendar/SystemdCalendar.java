package io.ec2cluster.internal.os.calendar;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a text is a systemd calendar event (systemd.time(7), "Calendar Events"): {@code
 * daily}, or days of the week, a date, a time and a time zone, each of them optional. This finds
 * typing errors early; systemd itself decides when the job is installed.
 */
public final class SystemdCalendar {
  private static final Set<String> SHORT =
      ImmutableSet.of(
          "minutely",
          "hourly",
          "daily",
          "weekly",
          "monthly",
          "quarterly",
          "semiannually",
          "semi-annually",
          "biannually",
          "bi-annually",
          "yearly",
          "annually");

  private static final String DAY =
      "(?:mon(?:day)?|tue(?:sday)?|wed(?:nesday)?|thu(?:rsday)?|fri(?:day)?|sat(?:urday)?|sun(?:day)?)";
  private static final Pattern DAYS =
      Pattern.compile("(?i)" + DAY + "(?:(?:\\.\\.|-|,)" + DAY + ")*+,?");
  private static final String PART = "([*0-9.,/]+)";
  private static final Pattern DATE = Pattern.compile("(?:" + PART + "-)?" + PART + "[-~]" + PART);
  private static final Pattern TIME = Pattern.compile(PART + ":" + PART + "(?::" + PART + ")?");
  private static final Pattern ZONE =
      Pattern.compile("UTC|[A-Za-z][A-Za-z0-9_+-]*(?:/[A-Za-z0-9_+-]+)*+");

  private static final String NUMBER = "([0-9]+)(?:\\.[0-9]+)?";
  private static final Pattern ITEM =
      Pattern.compile(NUMBER + "(?:\\.\\." + NUMBER + ")?(?:/([0-9]+)(?:\\.[0-9]+)?)?");

  private static final int MOST_DIGITS = 4;

  private SystemdCalendar() {}

  /**
   * Whether systemd is likely to accept the text, judging by its form and the range of its numbers.
   */
  public static boolean isValid(String text) {
    List<String> words =
        new ArrayList<>(Splitter.on(CharMatcher.whitespace()).omitEmptyStrings().splitToList(text));
    if (words.isEmpty()) {
      return false;
    }
    boolean reported = SHORT.contains(Ascii.toLowerCase(words.get(0)));
    if (reported) {
      words.remove(0);
    } else {
      reported = remove(words, DAYS.matcher(words.get(0)).matches());
      reported |= remove(words, !words.isEmpty() && isDate(words.get(0)));
      reported |= remove(words, !words.isEmpty() && isTime(words.get(0)));
    }
    return reported
        && (words.isEmpty() || (words.size() == 1 && ZONE.matcher(words.get(0)).matches()));
  }

  private static boolean remove(List<String> words, boolean known) {
    if (known) {
      words.remove(0);
    }
    return known;
  }

  private static boolean isDate(String word) {
    Matcher date = DATE.matcher(word);
    return date.matches()
        && (date.group(1) == null || isPart(date.group(1), 0, 9999))
        && isPart(date.group(2), 1, 12)
        && isPart(date.group(3), 1, 31);
  }

  private static boolean isTime(String word) {
    Matcher time = TIME.matcher(word);
    return time.matches()
        && isPart(time.group(1), 0, 23)
        && isPart(time.group(2), 0, 59)
        && (time.group(3) == null || isPart(time.group(3), 0, 59));
  }

  /**
   * A star must stand alone, because systemd allows no step after it; the equivalent of cron's
   * steps is 0/15.
   */
  private static boolean isPart(String text, int least, int most) {
    if (text.equals("*")) {
      return true;
    }
    for (String item : Splitter.on(',').split(text)) {
      Matcher matcher = ITEM.matcher(item);
      if (!matcher.matches()
          || !isIn(matcher.group(1), least, most)
          || !isIn(matcher.group(2), least, most)
          || (matcher.group(3) != null && matcher.group(3).matches("0+"))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isIn(@Nullable String digits, int least, int most) {
    if (digits == null) {
      return true;
    }
    int number = digits.length() > MOST_DIGITS ? Integer.MAX_VALUE : Integer.parseInt(digits);
    return number >= least && number <= most;
  }
}
