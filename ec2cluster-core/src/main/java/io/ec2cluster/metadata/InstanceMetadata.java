package io.ec2cluster.metadata;

import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import io.ec2cluster.internal.cloud.metadata.text.UserData;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The identity and properties of this node, under the key names of the metadata service: {@code
 * instance-id}, {@code local-ipv4}, {@code public-hostname}, {@code placement/region}, … Immutable.
 *
 * @param keys the metadata, at least {@code instance-id}
 * @param tags the instance's tags, if known
 * @param userData the scalar members of the user data, if that is a JSON object; in {@link
 *     #variables()} they override {@link #keys()}
 * @param notes what the user should know about how the metadata was read, without the content of
 *     the user data
 */
public record InstanceMetadata(
    Map<String, String> keys,
    Map<String, String> tags,
    Map<String, String> userData,
    List<String> notes) {
  /** The key of the instance id. */
  public static final String INSTANCE_ID = "instance-id";

  /** Copies the collections. Refuses metadata without an instance id. */
  public InstanceMetadata {
    keys = ImmutableSortedMap.copyOf(Maps.transformEntries(keys, InstanceMetadata::clean));
    tags = ImmutableSortedMap.copyOf(tags);
    userData = ImmutableSortedMap.copyOf(userData);
    notes = List.copyOf(notes);
    if (keys.getOrDefault(INSTANCE_ID, "").isBlank()) {
      throw new IllegalArgumentException("instance metadata without '" + INSTANCE_ID + "'");
    }
  }

  /**
   * Removes white space at both ends. If a VPC's DHCP options name several domains, EC2 appends all
   * of them to the host name (Amazon VPC user guide, "DHCP option sets"); then only the first word
   * is the host name.
   */
  private static String clean(String key, String value) {
    String text = CharMatcher.whitespace().trimFrom(value);
    int blank = key.endsWith("hostname") ? CharMatcher.whitespace().indexIn(text) : -1;
    return blank < 0 ? text : text.substring(0, blank);
  }

  /**
   * The problem with user data that was meant for ec2cluster but could not be read, or that names
   * the cluster in a way that has no effect; empty if there is none.
   */
  public Optional<String> unreadUserData() {
    return notes.stream().filter(note -> note.startsWith(UserData.MEANT)).findFirst();
  }

  /** Metadata that consists of keys only, for embedding applications and tests. */
  public static InstanceMetadata of(Map<String, String> keys) {
    return new InstanceMetadata(keys, Map.of(), Map.of(), List.of());
  }

  /** The instance id, which identifies the node. */
  public String instanceId() {
    return keys.getOrDefault(INSTANCE_ID, "");
  }

  public Optional<String> region() {
    return find("placement/region");
  }

  public Optional<String> availabilityZone() {
    return find("placement/availability-zone");
  }

  public Optional<String> account() {
    return find("account-id");
  }

  public Optional<String> localIpv4() {
    return find("local-ipv4");
  }

  public Optional<String> publicIpv4() {
    return find("public-ipv4");
  }

  public Optional<String> localHostname() {
    return find("local-hostname");
  }

  public Optional<String> publicHostname() {
    return find("public-hostname");
  }

  /**
   * The address where the other nodes reach this one. They are in the same network, so the private
   * address is preferred.
   */
  public Optional<String> address() {
    return Stream.of(localIpv4(), localHostname(), publicHostname(), publicIpv4())
        .flatMap(Optional::stream)
        .findFirst();
  }

  /** The CloudFormation stack, from the instance's tag. */
  public Optional<String> stack() {
    return findTag("aws:cloudformation:stack-name");
  }

  /** A key's value; empty if it is missing or blank. */
  public Optional<String> find(String key) {
    return Optional.ofNullable(keys.get(key)).filter(value -> !value.isBlank());
  }

  /** A tag's value; empty if it is missing or blank. */
  public Optional<String> findTag(String key) {
    return Optional.ofNullable(tags.get(key)).filter(value -> !value.isBlank());
  }

  /**
   * The variables for templates: the keys, overridden by the user data. The instance id always
   * comes from the metadata.
   */
  public Map<String, String> variables() {
    ImmutableMap.Builder<String, String> variables = ImmutableMap.builder();
    variables.putAll(keys).putAll(userData).put(INSTANCE_ID, instanceId());
    return variables.buildKeepingLast();
  }
}
