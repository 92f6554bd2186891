package io.ec2cluster.internal.cloud.aws;

import io.ec2cluster.aws.AwsCall;
import io.ec2cluster.aws.AwsRetry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * The client of one service, whose requests are retried. Thread-safe.
 *
 * @param client creates it on first use
 */
public record AwsService<C>(Supplier<C> client, AwsRetry retry) {
  /** A copy that gives up sooner. */
  public AwsService<C> atMost(Duration limit) {
    return new AwsService<>(client, retry.atMost(limit));
  }

  /** Makes a request, as {@link AwsRetry#run} does. */
  public <T> T run(AwsCall call, Function<C, T> request) {
    return retry.run(call, earlier -> request.apply(client.get()));
  }

  /** The same, but empty if AWS answers with an error that the caller expects. */
  public <T> Optional<T> unless(
      Predicate<AwsServiceException> expected, AwsCall call, Function<C, T> request) {
    return run(
        call,
        service -> {
          try {
            return Optional.of(request.apply(service));
          } catch (AwsServiceException refused) {
            if (expected.test(refused)) {
              return Optional.empty();
            }
            throw refused;
          }
        });
  }

  /**
   * Reads all pages of a list. Unlike with the SDK's paginators, a failure repeats only one page.
   *
   * @param page reads the page with a token, which is null for the first
   * @param next the token of the next page; null or empty after the last
   */
  public static <P> Stream<P> pages(
      Function<@Nullable String, P> page, Function<P, @Nullable String> next) {
    List<P> pages = new ArrayList<>();
    @Nullable String token = null;
    do {
      P read = page.apply(token);
      pages.add(read);
      token = next.apply(read);
    } while (token != null && !token.isEmpty());
    return pages.stream();
  }
}
