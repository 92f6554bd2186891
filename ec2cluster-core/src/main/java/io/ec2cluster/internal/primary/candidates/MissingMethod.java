package io.ec2cluster.internal.primary.candidates;

import io.ec2cluster.spi.EngineNode;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A method that an engine lacks, although it has another one that needs it. The defaults of {@link
 * EngineNode} are silent, so {@code doctor} and the contract test say this.
 *
 * @param beside the method that the engine has
 * @param name the one that it lacks
 * @param consequence what happens without it
 */
public record MissingMethod(String beside, String name, String consequence) {
  private static final MissingMethod FOLLOWERS =
      new MissingMethod("standing", "followers", "no replica ever takes over automatically");

  /** These count only if the engine offers failover. */
  private static final List<MissingMethod> FOR_FAILOVER =
      List.of(
          FOLLOWERS,
          new MissingMethod(
              "killCommand", "hasCrashed", "a crashed server is neither replaced nor restarted"));

  private static final List<MissingMethod> ALWAYS =
      List.of(
          new MissingMethod("standing", "standingOf", "a replica with less data may be promoted"),
          new MissingMethod("standingOf", "standing", "a replica with less data may be promoted"),
          new MissingMethod("followers", "standing", "failover-lag limits no loss"),
          new MissingMethod("hasCrashed", "killCommand", "no replica takes over automatically"),
          new MissingMethod("synchronise", "canSynchronise", "no commit waits for a replica"),
          new MissingMethod("canSynchronise", "synchronise", "no commit waits for a replica"),
          new MissingMethod("canSynchronise", "standing", "no replica proves that it has all"),
          new MissingMethod(
              "canSynchronise", "stopStreaming", "a primary that wakes can confirm lost commits"),
          new MissingMethod("needsCopy", "rejoin", "the replica never gets its copy"),
          new MissingMethod("successor", "standingOf", "the successor is never offered the role"),
          new MissingMethod("savedPosition", "standing", "lost writes are never reported"),
          new MissingMethod("awaitsDisk", "standing", "a stalled disk is never noticed"),
          new MissingMethod("hasDiskError", "standing", "a failed disk is never noticed"));

  /** The handler of a proxy around an engine's object, as plug-ins get. A proxy has all methods. */
  public record Wrapping(Object target, InvocationHandler calls) implements InvocationHandler {
    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
      return calls.invoke(proxy, method, arguments);
    }
  }

  /** All that a node lacks. Asks no server. */
  public static List<MissingMethod> in(EngineNode node) {
    Set<String> own = overridden(node);
    return Stream.concat(
            own.contains("killCommand") ? FOR_FAILOVER.stream() : Stream.empty(), ALWAYS.stream())
        .filter(pair -> own.contains(pair.beside) && !own.contains(pair.name))
        .filter(pair -> !pair.beside.equals("canSynchronise") || node.canSynchronise())
        .toList();
  }

  /** The one without which the primary's agent never names a candidate, if the node lacks it. */
  public static Optional<MissingMethod> forCandidates(EngineNode node) {
    return Optional.of(FOLLOWERS).filter(in(node)::contains);
  }

  private static Set<String> overridden(EngineNode node) {
    return Stream.of(EngineNode.class.getMethods())
        .filter(method -> isOverridden(node, method))
        .map(Method::getName)
        .collect(Collectors.toSet());
  }

  private static boolean isOverridden(EngineNode node, Method method) {
    Object own =
        Proxy.isProxyClass(node.getClass())
                && Proxy.getInvocationHandler(node) instanceof Wrapping wrapping
            ? wrapping.target()
            : node;
    try {
      return !own.getClass()
          .getMethod(method.getName(), method.getParameterTypes())
          .getDeclaringClass()
          .equals(EngineNode.class);
    } catch (NoSuchMethodException impossible) {
      throw new LinkageError(node.getClass() + " lacks " + method, impossible);
    }
  }

  /** The sentence for people. */
  public String text() {
    return "the engine has %s() and lacks %s(), so %s".formatted(beside, name, consequence);
  }
}
