package io.ec2cluster.internal.cloud.aws;

import com.google.common.base.CharMatcher;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.aws.AwsAttempts;
import io.ec2cluster.aws.AwsCall;
import io.ec2cluster.aws.AwsRetry;
import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.ChangeConflictException;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.HostedZone;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.cloud.dns.ZoneContents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.ListResourceRecordSetsRequest;
import software.amazon.awssdk.services.route53.model.ListResourceRecordSetsResponse;
import software.amazon.awssdk.services.route53.model.NoSuchHostedZoneException;
import software.amazon.awssdk.services.route53.model.Route53Exception;

/**
 * A Route 53 hosted zone. Thread-safe.
 *
 * <p>A listing or a batch costs one request; finding the zone by name costs one more, once.
 * Transient failures (throttling, {@code PriorRequestNotComplete}, server errors, timeouts, lost
 * connections) are retried with jittered, exponential pauses until a deadline. A retried batch may
 * find that its first attempt had succeeded, and so conflict with itself; callers therefore read
 * the zone after a conflict.
 */
public final class AwsHostedZone implements HostedZone {
  /** The largest page that Route 53 returns (API reference, ListResourceRecordSets). */
  private static final String PAGE = "300";

  private final Route53Client client;
  private final String id;
  private final Optional<DnsName> name;
  private final AwsRetry retry;
  private final Optional<Duration> limit;

  AwsHostedZone(Route53Client client, String id, Optional<DnsName> name, AwsRetry retry) {
    this(client, id, name, retry, Optional.empty());
  }

  private AwsHostedZone(
      Route53Client client,
      String id,
      Optional<DnsName> name,
      AwsRetry retry,
      Optional<Duration> limit) {
    this.client = client;
    this.id = id;
    this.name = name;
    this.retry = retry;
    this.limit = limit;
  }

  @Override
  public HostedZone answeringWithin(Duration longest) {
    return new AwsHostedZone(client, id, name, retry.atMost(Duration.ZERO), Optional.of(longest));
  }

  /** The SDK breaks the request off. */
  private void limit(AwsRequestOverrideConfiguration.Builder request) {
    limit.ifPresent(request::apiCallTimeout);
  }

  /**
   * The zone with this id. It costs no request, so an id that does not exist only shows on first
   * use.
   *
   * @param client the client, which the caller has to close; its socket timeout limits each attempt
   * @param zoneId the id, with or without {@code /hostedzone/} in front
   * @throws UsageException if the text cannot be an id
   */
  public static AwsHostedZone withId(Route53Client client, String zoneId, AwsRetry retry) {
    String id = zoneId.startsWith("/hostedzone/") ? zoneId.substring(12) : zoneId;
    boolean plausible =
        CharMatcher.inRange('0', '9').or(CharMatcher.inRange('A', 'Z')).matchesAllOf(id);
    if (id.isEmpty() || id.length() > 32 || !plausible) {
      throw new UsageException(
          "dns.zone-id '"
              + zoneId
              + "' is no id of a hosted zone: expected 1 to 32 capital letters and digits, for"
              + " example Z0123456789ABC; for a name use dns.zone");
    }
    return new AwsHostedZone(client, id, Optional.empty(), retry);
  }

  /**
   * The zone with this name.
   *
   * @param client the client, which the caller has to close; its socket timeout limits each attempt
   * @param privateZone whether it is the private zone, if there may be both a public and a private
   *     one
   * @throws UsageException if there is no such zone, or more than one
   */
  public static AwsHostedZone named(
      Route53Client client, DnsName name, Optional<Boolean> privateZone, AwsRetry retry) {
    return named(client, name, privateZone, Optional.empty(), retry);
  }

  /** The same, where an id chooses among several zones of the name, if it is that of one. */
  public static AwsHostedZone named(
      Route53Client client,
      DnsName name,
      Optional<Boolean> privateZone,
      Optional<String> preferredId,
      AwsRetry retry) {
    String id = new Route53ZoneSearch(client, retry).idOf(name, privateZone, preferredId);
    return new AwsHostedZone(client, id, Optional.of(name), retry);
  }

  /** The Route 53 id, without {@code /hostedzone/}. */
  public String zoneId() {
    return id;
  }

  @Override
  public String id() {
    return "Route 53 zone " + id;
  }

  @Override
  public Optional<DnsName> name() {
    return name;
  }

  @Override
  public List<RecordSet> list(DnsName top) {
    List<RecordSet> found = new ArrayList<>();
    Optional<ListResourceRecordSetsRequest> next =
        Optional.of(
            ListResourceRecordSetsRequest.builder()
                .hostedZoneId(id)
                .startRecordName(top.absolute())
                .maxItems(PAGE)
                .build());
    while (next.isPresent()) {
      ListResourceRecordSetsResponse page = page(next.get(), top);
      page.resourceRecordSets().stream()
          .map(Route53Records::fromRoute53)
          .flatMap(Optional::stream)
          .filter(recordSet -> recordSet.name().isAtOrBelow(top))
          .forEach(found::add);
      next = following(page, top);
    }
    found.sort(ZoneContents.ZONE_ORDER);
    return List.copyOf(found);
  }

  @Override
  public void apply(ChangeBatch batch) {
    AwsCall call =
        AwsCall.changing(
            "change " + id() + " (" + batch.comment() + ")", "route53:ChangeResourceRecordSets");
    retry.run(call, earlier -> apply(batch, earlier));
  }

  private Object apply(ChangeBatch batch, AwsAttempts earlier) {
    try {
      return client.changeResourceRecordSets(
          Route53Batches.toRequest(id, batch).toBuilder()
              .overrideConfiguration(this::limit)
              .build());
    } catch (NoSuchHostedZoneException e) {
      throw noSuchZone(e);
    } catch (Route53Exception e) {
      String message = Route53Batches.refusal(e).orElseThrow(() -> e);
      throw refused(batch, earlier, message);
    }
  }

  private ListResourceRecordSetsResponse page(ListResourceRecordSetsRequest request, DnsName top) {
    AwsCall call = AwsCall.reading("list " + top + " in " + id(), "route53:ListResourceRecordSets");
    return limit.isEmpty()
        ? retry.run(call, earlier -> page(request))
        : retry.runWithin(
            limit.get(),
            call,
            left ->
                page(
                    request.toBuilder()
                        .overrideConfiguration(o -> o.apiCallTimeout(left))
                        .build()));
  }

  private ListResourceRecordSetsResponse page(ListResourceRecordSetsRequest request) {
    try {
      return client.listResourceRecordSets(request);
    } catch (NoSuchHostedZoneException e) {
      throw noSuchZone(e);
    }
  }

  /**
   * The request for the next page, if that page can still hold names at or below {@code top}. The
   * service orders names by reversed labels, so these are adjacent.
   */
  private Optional<ListResourceRecordSetsRequest> following(
      ListResourceRecordSetsResponse page, DnsName top) {
    if (!page.isTruncated() || !Route53Names.isAtOrBelow(page.nextRecordName(), top)) {
      return Optional.empty();
    }
    return Optional.of(
        ListResourceRecordSetsRequest.builder()
            .hostedZoneId(id)
            .startRecordName(page.nextRecordName())
            .startRecordType(page.nextRecordType())
            .startRecordIdentifier(page.nextRecordIdentifier())
            .maxItems(PAGE)
            .build());
  }

  private EnvironmentException refused(ChangeBatch batch, AwsAttempts earlier, String text) {
    String message = id() + " refused the change batch (" + batch.comment() + "): " + text;
    if (!Route53Batches.isConflict(text)) {
      return new EnvironmentException(message + ". Nothing was changed.");
    }
    return new ChangeConflictException(
        earlier.open()
            ? message + ". An earlier attempt was not answered: this may be its own commit."
            : message);
  }

  private UsageException noSuchZone(NoSuchHostedZoneException e) {
    return new UsageException(
        ("there is no hosted zone %s in the account of these credentials (%s). Check "
                + "dns.zone-id, or give the zone's name as dns.zone; check which account and profile are "
                + "in use")
            .formatted(id, AwsFailure.message(e)),
        e);
  }
}
