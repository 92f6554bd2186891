package io.ec2cluster.testing.standin;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives tests the {@link MotoServer} of their run: started for the first test that asks, stopped
 * after the last. It is shared: a test names what it makes so that it meets no other's.
 */
public final class MotoExtension implements ParameterResolver {
  private static final Namespace NAMESPACE = Namespace.create(MotoExtension.class);

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == MotoServer.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    // The root's store closes it at the end of the run: a store closes what is AutoCloseable.
    return context
        .getRoot()
        .getStore(NAMESPACE)
        .getOrComputeIfAbsent(MotoServer.class, key -> start(), MotoServer.class);
  }

  private static MotoServer start() {
    MotoServer moto = MotoServer.start();
    new MotoAccount(moto, "eu-west-1").loadEc2();
    return moto;
  }
}
