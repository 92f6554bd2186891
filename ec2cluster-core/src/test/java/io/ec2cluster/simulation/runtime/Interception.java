package io.ec2cluster.simulation.runtime;

import com.google.common.collect.MoreCollectors;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Gives methods another body for one run, so that a test can break the product on purpose. A method
 * is named as {@code Class.method}, without its package, and the {@link SimulationLoader} has to
 * know that name.
 */
public final class Interception {
  private static Map<String, Body> bodies = Map.of();

  /** Whether the next call is that of {@link Call#proceed}. No other fiber runs in between. */
  private static boolean proceeding;

  /** What a method does instead. */
  public interface Body {
    @Nullable Object run(Call call) throws Throwable;
  }

  /** One call of such a method. For an instance method, the receiver is the first argument. */
  public static final class Call {
    private final MethodHandle original;
    private final Object[] arguments;

    private Call(MethodHandle original, Object[] arguments) {
      this.original = original;
      this.arguments = arguments;
    }

    public <T> T argument(int index, Class<T> type) {
      return type.cast(arguments[index]);
    }

    /** A field of the receiver, even a private one. */
    public Object field(String name) throws ReflectiveOperationException {
      Field field = arguments[0].getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(arguments[0]);
    }

    /** The same call with one argument replaced. */
    public Call with(int index, Object value) {
      Object[] changed = arguments.clone();
      changed[index] = value;
      return new Call(original, changed);
    }

    /** Runs the method's own body. */
    public Object proceed() throws Throwable {
      proceeding = true;
      return original.invokeWithArguments(arguments);
    }
  }

  private Interception() {}

  /** Runs something while the methods have these bodies. */
  public static <T> T during(Map<String, Body> changed, Supplier<T> run) {
    bodies = changed;
    try {
      return run.get();
    } finally {
      bodies = Map.of();
    }
  }

  /** Calls a method whose name is unique in its class, even a private one. */
  public static @Nullable Object invoke(Object receiver, String name, Object... arguments) {
    Method method =
        Stream.of(receiver.getClass().getDeclaredMethods())
            .filter(declared -> declared.getName().equals(name))
            .collect(MoreCollectors.onlyElement());
    return ReflectionSupport.invokeMethod(method, receiver, arguments);
  }

  /** Called at the beginning of each method that can be intercepted. */
  public static boolean applies(String method) {
    boolean applies = !proceeding && bodies.containsKey(method);
    proceeding = false;
    return applies;
  }

  /** The other body, which takes the method's own arguments. */
  public static MethodHandle bodyOf(String method, MethodHandle original)
      throws ReflectiveOperationException {
    MethodType type =
        MethodType.methodType(Object.class, Body.class, MethodHandle.class, Object[].class);
    MethodHandle run = MethodHandles.lookup().findStatic(Interception.class, "run", type);
    return MethodHandles.insertArguments(run, 0, bodies.get(method), original)
        .asVarargsCollector(Object[].class);
  }

  static @Nullable Object run(Body body, MethodHandle original, Object[] arguments)
      throws Throwable {
    return body.run(new Call(original, arguments));
  }
}
