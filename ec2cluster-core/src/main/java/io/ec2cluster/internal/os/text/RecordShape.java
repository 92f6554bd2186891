package io.ec2cluster.internal.os.text;

import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.List;

/**
 * A record class's components and canonical constructor, accessible even if the class is not
 * public. They are kept, because Java makes them anew for each request.
 */
public record RecordShape(List<RecordComponent> components, Constructor<?> constructor) {
  private static final ClassValue<RecordShape> SHAPES =
      new ClassValue<>() {
        @Override
        protected RecordShape computeValue(Class<?> type) {
          List<RecordComponent> components = List.of(type.getRecordComponents());
          try {
            Constructor<?> constructor =
                type.getDeclaredConstructor(
                    components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
            constructor.trySetAccessible();
            components.forEach(component -> component.getAccessor().trySetAccessible());
            return new RecordShape(components, constructor);
          } catch (NoSuchMethodException impossible) {
            throw new IllegalStateException(type + " has no canonical constructor", impossible);
          }
        }
      };

  public static RecordShape of(Class<?> type) {
    return SHAPES.get(type);
  }
}
