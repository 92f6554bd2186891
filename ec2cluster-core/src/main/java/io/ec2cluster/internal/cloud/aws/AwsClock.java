package io.ec2cluster.internal.cloud.aws;

import io.ec2cluster.Time;
import io.ec2cluster.doctor.Finding;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsResponse;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpResponse;

/**
 * Compares this node's clock with that of AWS, using the {@code Date} header of an answer. A
 * refusal has one too.
 */
final class AwsClock {
  /** Some difference is normal: the header only has whole seconds, and the answer takes time. */
  private static final Duration TOLERATED_SKEW = Duration.ofSeconds(5);

  /**
   * AWS refuses signatures that are 5 minutes off. Times in records would be misleading long before
   * that.
   */
  private static final Duration MAX_SKEW = Duration.ofMinutes(1);

  private static final Duration HALF_A_SECOND = Duration.ofMillis(500);

  private final Time time;

  AwsClock(Time time) {
    this.time = time;
  }

  /** Compares the clocks by making one call. */
  Finding compare(Supplier<? extends AwsResponse> call) {
    Instant sent = time.now();
    long begun = time.nanos();
    Optional<String> date;
    try {
      date = date(answer(call));
    } catch (SdkClientException silent) {
      return Finding.notChecked("AWS gave no answer: " + AwsFailure.describe(silent));
    }
    Instant middle = sent.plusNanos((time.nanos() - begun) / 2);
    return date.flatMap(AwsClock::parsed)
        .map(there -> findingFor(Duration.between(there.plus(HALF_A_SECOND), middle)))
        .orElseGet(() -> Finding.notChecked("the answer of AWS has no header Date"));
  }

  /**
   * Judges a difference.
   *
   * @param ahead how far this clock is ahead of that of AWS; negative if it is behind
   */
  static Finding findingFor(Duration ahead) {
    String found =
        "%d s %s AWS"
            .formatted(ahead.abs().toSeconds(), ahead.isNegative() ? "behind" : "ahead of");
    if (ahead.abs().compareTo(TOLERATED_SKEW) <= 0) {
      return Finding.ok("within " + TOLERATED_SKEW.toSeconds() + " s of AWS's clock");
    }
    String fix =
        "synchronise the clock: on EC2, use chrony with 169.254.169.123 (Amazon Time Sync Service)";
    return ahead.abs().compareTo(MAX_SKEW) < 0
        ? Finding.warning(found, fix)
        : Finding.problem(found + "; at 5 minutes, AWS refuses requests", fix);
  }

  private static @Nullable SdkHttpResponse answer(Supplier<? extends AwsResponse> call) {
    try {
      return call.get().sdkHttpResponse();
    } catch (AwsServiceException refused) {
      return refused.awsErrorDetails() == null ? null : refused.awsErrorDetails().sdkHttpResponse();
    }
  }

  private static Optional<String> date(@Nullable SdkHttpResponse answer) {
    return answer == null ? Optional.empty() : answer.firstMatchingHeader("Date");
  }

  private static Optional<Instant> parsed(String date) {
    try {
      return Optional.of(
          ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant());
    } catch (DateTimeParseException other) {
      return Optional.empty();
    }
  }
}
