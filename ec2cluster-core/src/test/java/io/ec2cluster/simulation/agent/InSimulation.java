package io.ec2cluster.simulation.agent;

import io.ec2cluster.simulation.runtime.SimulationLoader;
import java.lang.reflect.Method;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.ReflectionSupport;

/** Runs each test method on the copy of its class that a {@link SimulationLoader} has loaded. */
final class InSimulation implements InvocationInterceptor {
  private static final ClassLoader LOADER =
      new SimulationLoader(Sabotage.methods(), HostCalls.class);

  @Override
  public void interceptTestMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws ReflectiveOperationException {
    invocation.skip();
    Class<?> copy = LOADER.loadClass(call.getTargetClass().getName());
    Method test = call.getExecutable();
    ReflectionSupport.invokeMethod(
        copy.getDeclaredMethod(test.getName(), test.getParameterTypes()),
        ReflectionSupport.newInstance(copy),
        call.getArguments().toArray());
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws ReflectiveOperationException {
    interceptTestMethod(invocation, call, context);
  }
}
