package io.ec2cluster.internal.os.calendar;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The examples of systemd.time(7), and what people type by mistake. */
class SystemdCalendarTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Sat,Thu,Mon..Wed,Sat..Sun",
        "Mon,Sun 12-*-* 2,1:23",
        "Wed *-1",
        "Wed..Wed,Wed *-1",
        "Wed, 17:48",
        "Wed..Sat,Tue 12-10-15 1:2:3",
        "*-*-7 0:0:0",
        "10-15",
        "monday *-12-* 17:00",
        "Mon,Fri *-*-3,1,2 *:30:45",
        "12,14,13,12:20,10,30",
        "12..14:10,20,30",
        "mon,fri *-1/2-1,3 *:30:45",
        "03-05 08:05:40",
        "08:05:40",
        "05:40",
        "Sat,Sun 12-05 08:05:40",
        "2003-03-05 05:40",
        "05:40:23.4200004/3.1700005",
        "2003-02..04-05",
        "2003-03-05 05:40 UTC",
        "hourly",
        "Daily UTC",
        "weekly Pacific/Auckland",
        "*:2/3",
        "*-05~03/1",
        "*-02~01",
        "Mon *-05~07/1",
      })
  void whatSystemdTakesIsTaken(String text) {
    assertThat(SystemdCalendar.isValid(text)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0 3 * *",
        "0 0 3 * * *",
        "0 3",
        "03",
        "dayly",
        "every day",
        "25:00",
        "3:60",
        "*-13-01 03:00",
        "Mon-Fri 3",
        "3pm",
        "2003-03-05 05:40 UTC UTC",
        "*/0:00",
        "UTC"
      })
  void typingErrorsAreFound(String text) {
    assertThat(SystemdCalendar.isValid(text)).isFalse();
  }
}
