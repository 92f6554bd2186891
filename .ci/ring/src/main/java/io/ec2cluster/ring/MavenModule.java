package io.ec2cluster.ring;

import io.ec2cluster.ring.Entry.TestClass;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.launcher.Launcher;

/** A module whose tests {@code mvn -Pci package} has compiled and described. */
record MavenModule(Path folder) {
  /** Every module below {@code top} that has tests. */
  static List<MavenModule> below(Path top) throws IOException {
    try (Stream<Path> folders = Files.walk(top, 2)) {
      return folders
          .filter(folder -> Files.isDirectory(folder.resolve("src/test/java")))
          .sorted()
          .map(MavenModule::new)
          .toList();
    }
  }

  /** The classes with long tests. They are looked for once after each build. */
  List<TestClass> longTests() throws IOException, InterruptedException {
    Path list = folder.resolve("target/long-tests");
    Path built = folder.resolve("target/Test.classpath");
    if (!Files.exists(list)
        || Files.getLastModifiedTime(list).compareTo(Files.getLastModifiedTime(built)) < 0) {
      List<String> arguments = List.of("target/test-classes", list.toString());
      Process discovery =
          java("IT", List.of(), Discovery.class, arguments).redirectErrorStream(true).start();
      String output = discovery.inputReader().readAllAsString();
      if (discovery.waitFor() != 0) {
        throw new IOException("the tests of " + folder + " cannot be listed: " + output);
      }
    }
    return Files.readAllLines(list).stream().map(line -> Discovery.parse(folder, line)).toList();
  }

  /** A process like the one in which Maven runs the module's classes of this kind. */
  ProcessBuilder java(String kind, List<String> options, Class<?> main, List<String> arguments)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home", ""), "bin", "java").toString());
    command.add("@target/" + kind + ".options");
    command.add("-ea");
    command.add("-Djqwik.database=");
    command.add("-Djqwik.reporting.onlyfailures=true");
    command.addAll(options);
    String classPath = Files.readString(folder.resolve("target/" + kind + ".classpath"));
    command.add("-cp");
    command.add(String.join(File.pathSeparator, classPath, source(main), source(Launcher.class)));
    command.add(main.getName());
    command.addAll(arguments);
    ProcessBuilder process = new ProcessBuilder(command).directory(folder.toFile());
    // A service for which a test has no stand-in must not be looked for on the internet.
    process.environment().put("AWS_ENDPOINT_URL", "http://127.0.0.1:1");
    return process;
  }

  private static String source(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()))
        .toString();
  }
}
