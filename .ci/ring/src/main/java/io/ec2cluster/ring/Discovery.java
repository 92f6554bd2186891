package io.ec2cluster.ring;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import io.ec2cluster.ring.Entry.TestClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherFactory;

/** A process with one module's class path, which asks JUnit for the module's long tests. */
final class Discovery {
  private Discovery() {}

  /** Takes the folder of the test classes, and the file that gets a line for each long class. */
  static void main(String[] args) throws IOException {
    TestPlan plan =
        LauncherFactory.create()
            .discover(request().selectors(selectClasspathRoots(Set.of(Path.of(args[0])))).build());
    Files.write(Path.of(args[1]), lines(plan));
  }

  /** Reads a line of that file. */
  static TestClass parse(Path module, String line) {
    String[] fields = line.split(" ", -1);
    return new TestClass(
        fields[0], module, Integer.parseInt(fields[1]), Set.of(fields[2].split(",", -1)));
  }

  static List<String> lines(TestPlan plan) {
    List<String> lines = new ArrayList<>();
    methodsByClass(plan)
        .forEach((name, methods) -> {
          // A static nested class is a sample that its outer test launches.
          if (name.endsWith("Benchmark") || name.contains("$")) {
            return;
          }
          requireRun(name);
          List<TestIdentifier> longOnes = methods.stream().filter(Discovery::isLong).toList();
          if (!longOnes.isEmpty()) {
            lines.add(
                "%s %d %s"
                    .formatted(
                        name.substring(TestClass.PACKAGE.length()),
                        longOnes.size(),
                        tags(longOnes)));
          }
        });
    return lines;
  }

  /** Fails for a class that neither Maven nor the ring would run. */
  static void requireRun(String name) {
    if (!name.startsWith(TestClass.PACKAGE) || !name.matches(".*(Test|IT)")) {
      throw new IllegalArgumentException(
          "found tests in %s, which nothing runs: end its name with Test, IT or Benchmark"
              .formatted(name));
    }
  }

  /** A class may have methods of several engines, such as Jupiter's and jqwik's. */
  private static Map<String, List<TestIdentifier>> methodsByClass(TestPlan plan) {
    Map<String, List<TestIdentifier>> methods = new TreeMap<>();
    for (TestIdentifier engine : plan.getRoots()) {
      for (TestIdentifier type : plan.getChildren(engine)) {
        String name = ((ClassSource) type.getSource().orElseThrow()).getClassName();
        plan.getDescendants(type).stream()
            .filter(test -> test.isTest() || test.getSource().orElse(null) instanceof MethodSource)
            .forEach(methods.computeIfAbsent(name, _ -> new ArrayList<>())::add);
      }
    }
    return methods;
  }

  private static boolean isLong(TestIdentifier test) {
    return test.getTags().contains(TestTag.create(Worker.LONG));
  }

  private static String tags(List<TestIdentifier> tests) {
    return tests.stream()
        .flatMap(test -> test.getTags().stream())
        .map(TestTag::getName)
        .distinct()
        .sorted()
        .collect(Collectors.joining(","));
  }
}
