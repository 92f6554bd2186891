package io.ec2cluster.redis.internal.sentinel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableMap;
import io.ec2cluster.config.Secret;
import io.ec2cluster.redis.internal.sentinel.Resp.Constant;
import io.ec2cluster.redis.internal.sentinel.Resp.Failure;
import io.ec2cluster.redis.internal.sentinel.Resp.Push;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.security.MessageDigest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Answers the commands of one client. None of them changes the cluster. */
final class SentinelCommands {
  private static final int MOST_CHANNELS = 64;
  private static final int LONGEST_CHANNEL = 64;
  private static final Failure NO_AUTH = new Failure("NOAUTH Authentication required.");
  private static final Failure WRONG_PASSWORD =
      new Failure("WRONGPASS expected the default user with redis.sentinel.password-file");

  private final ClientConnection link;
  private final Optional<Secret> password;
  private final BooleanSupplier roomForSubscriber;
  private final Resp requests = new Resp();
  private final Set<String> channels = new LinkedHashSet<>();
  private final Set<String> patterns = new LinkedHashSet<>();
  private boolean resp3;
  private boolean greeted;
  private boolean authenticated;

  /**
   * What the client may have seen last. It hears of a change between its question and SUBSCRIBE.
   */
  private Topology known;

  SentinelCommands(
      ClientConnection link,
      Optional<Secret> password,
      Topology now,
      BooleanSupplier roomForSubscriber) {
    this.link = link;
    this.password = password;
    this.authenticated = password.isEmpty();
    this.known = now;
    this.roomForSubscriber = roomForSubscriber;
  }

  boolean isSubscriber() {
    return !channels.isEmpty() || !patterns.isEmpty();
  }

  /** Answers what has arrived. After an exception the connection has to be closed. */
  void serve(Topology now) throws IOException {
    requests.append(link.read());
    try {
      for (var arguments = requests.take(); arguments.isPresent(); arguments = requests.take()) {
        if (!arguments.get().isEmpty()) {
          run(Ascii.toLowerCase(arguments.get().get(0)), rest(arguments.get()), now);
        }
      }
    } catch (ProtocolException refused) {
      send(new Failure("ERR Protocol error: " + refused.getMessage()));
      throw refused;
    }
    announce(now);
  }

  /** Notifies a subscriber of what has changed. */
  void announce(Topology now) throws IOException {
    if (!isSubscriber()) {
      return;
    }
    if (now.primary().isEmpty()) {
      // A client that asks now gets no primary. Lettuce asks again only after an event
      // (SentinelTopologyRefresh), so it needs one even if the same primary returns.
      known = known.withoutPrimary();
      return;
    }
    if (!greeted) {
      publish(Event.greeting(now, link.localHost()));
      greeted = true;
    }
    for (Event event : Event.between(known, now)) {
      publish(event);
    }
    known = now;
  }

  private void publish(Event event) throws IOException {
    if (channels.contains(event.channel())) {
      send(new Push(List.of("message", event.channel(), event.text())));
    }
    for (String pattern : patterns) {
      if (new ChannelPattern(pattern).matches(event.channel())) {
        send(new Push(List.of("pmessage", pattern, event.channel(), event.text())));
      }
    }
  }

  private void run(String command, List<String> arguments, Topology now) throws IOException {
    if (!authenticated && !Set.of("auth", "hello", "quit").contains(command)) {
      send(NO_AUTH);
      return;
    }
    switch (command) {
      case "auth" -> send(authenticate(arguments) ? Constant.OK : WRONG_PASSWORD);
      case "hello" -> send(hello(arguments));
      case "ping" -> send(pong(arguments.stream().findFirst()));
      case "info" -> send(InfoSections.text(now, arguments));
      case "role" -> send(List.of("sentinel", List.of(now.name())));
      case "client" ->
          send(argument(arguments, 0).matches("setname|setinfo") ? Constant.OK : unknown(command));
      case "sentinel" -> send(sentinel(arguments, now));
      case "subscribe" -> subscribe(command, channels, arguments);
      case "psubscribe" -> subscribe(command, patterns, arguments);
      case "unsubscribe" -> unsubscribe(command, channels, arguments);
      case "punsubscribe" -> unsubscribe(command, patterns, arguments);
      case "quit" -> {
        send(Constant.OK);
        throw new EOFException();
      }
      default -> send(unknown(command));
    }
  }

  private Object sentinel(List<String> arguments, Topology now) {
    String question = argument(arguments, 0);
    boolean named = rest(arguments).equals(List.of(now.name()));
    Failure noSuchName = new Failure("ERR No such master with that name: expected " + now.name());
    return switch (question) {
      case "masters" -> now.masterEntry().stream().toList();
      case "get-master-addr-by-name" ->
          named && now.primary().isPresent()
              ? List.of(now.primary().get().host(), Integer.toString(now.primary().get().port()))
              : Constant.NO_LIST;
      case "master" ->
          named
              ? now.masterEntry()
                  .<Object>map(entry -> entry)
                  .orElse(new Failure("ERR no primary is known now"))
              : noSuchName;
      case "replicas", "slaves" -> named ? now.replicaEntries() : noSuchName;
      case "sentinels" -> named ? now.sentinelEntries() : noSuchName;
      case "myid" -> Topology.runId(now.self());
      default -> unknown("sentinel " + question);
    };
  }

  /** {@code HELLO [VERSION [AUTH USER PASSWORD] [SETNAME NAME]]}. */
  private Object hello(List<String> arguments) {
    String version = argument(arguments, 0);
    if (!version.matches("[23]?")) {
      return new Failure("NOPROTO expected version 2 or 3");
    }
    int auth = argument(arguments, 1).equals("setname") ? 3 : 1;
    if (argument(arguments, auth).equals("auth")
        && !authenticate(arguments.stream().skip(auth + 1L).limit(2).toList())) {
      return WRONG_PASSWORD;
    }
    if (!authenticated) {
      return NO_AUTH;
    }
    resp3 = version.isEmpty() ? resp3 : version.equals("3");
    return ImmutableMap.of(
        "server",
        "redis",
        "version",
        Topology.VERSION,
        "proto",
        resp3 ? 3 : 2,
        "id",
        1,
        "mode",
        "sentinel");
  }

  /** Takes a password, or a user and a password. */
  private boolean authenticate(List<String> login) {
    boolean right =
        password.isEmpty()
            || ((login.size() == 1 || (login.size() == 2 && login.get(0).equals("default")))
                && MessageDigest.isEqual(
                    login.get(login.size() - 1).getBytes(ISO_8859_1),
                    password.get().reveal().getBytes(UTF_8)));
    authenticated |= right;
    return right;
  }

  private Object pong(Optional<String> text) {
    if (isSubscriber() && !resp3) {
      return List.of("pong", text.orElse(""));
    }
    return text.isPresent() ? text.get() : Constant.PONG;
  }

  private void subscribe(String command, Set<String> subscribed, List<String> names)
      throws IOException {
    if (!isSubscriber() && !roomForSubscriber.getAsBoolean()) {
      send(new Failure("ERR max number of clients reached"));
      throw new EOFException();
    }
    if (names.isEmpty()
        || subscribed.size() + names.size() > MOST_CHANNELS
        || names.stream().anyMatch(name -> name.length() > LONGEST_CHANNEL)) {
      throw new ProtocolException(
          "expected 1 to %s channels of at most %s bytes"
              .formatted(MOST_CHANNELS, LONGEST_CHANNEL));
    }
    for (String name : names) {
      subscribed.add(name);
      confirm(command, name);
    }
  }

  private void unsubscribe(String command, Set<String> subscribed, List<String> names)
      throws IOException {
    if (names.isEmpty() && subscribed.isEmpty()) {
      confirm(command, Constant.NO_TEXT);
    }
    for (String name : names.isEmpty() ? List.copyOf(subscribed) : names) {
      subscribed.remove(name);
      confirm(command, name);
    }
  }

  private void confirm(String command, Object channel) throws IOException {
    send(new Push(List.of(command, channel, channels.size() + patterns.size())));
  }

  private void send(Object answer) throws IOException {
    link.write(Resp.encode(answer, resp3));
  }

  private static Failure unknown(String command) {
    return new Failure(
        "ERR unknown command '%s': ec2cluster only says where the servers are"
            .formatted(Ascii.truncate(command, 40, "...")));
  }

  private static String argument(List<String> arguments, int index) {
    return index < arguments.size() ? Ascii.toLowerCase(arguments.get(index)) : "";
  }

  private static List<String> rest(List<String> arguments) {
    return arguments.stream().skip(1).toList();
  }
}
