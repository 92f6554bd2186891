package io.ec2cluster.ring;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.nio.file.Path;
import java.util.Set;

/** What takes a turn as a whole. */
sealed interface Entry {
  String name();

  /** The place on the ring. It depends on the name alone, so a new entry moves no other. */
  default int position() {
    return Hashing.sha256().hashString(name(), UTF_8).asInt() & (Turn.END - 1);
  }

  /** A function of {@code .ci/run}. It has the machine to itself, because it may build again. */
  record Check(String name) implements Entry {}

  /**
   * The long tests of one class.
   *
   * @param name the class's name without {@link #PACKAGE}
   * @param module the folder of its Maven module
   * @param tests the number of its methods that are long tests
   * @param tags the tags of those methods, which say what has to be built for them
   */
  record TestClass(String name, Path module, int tests, Set<String> tags) implements Entry {
    static final String PACKAGE = "io.ec2cluster.";

    public TestClass {
      tags = Set.copyOf(tags);
    }

    /** The ending of the name, by which Maven chooses the class path and Java's options. */
    String kind() {
      return name.endsWith("IT") ? "IT" : "Test";
    }

    boolean isOnHosts() {
      return tags.contains("hosts");
    }
  }
}
