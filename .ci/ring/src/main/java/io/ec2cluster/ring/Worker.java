package io.ec2cluster.ring;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** A process with one module's class path, which runs the long tests of some classes. */
final class Worker {
  /** The tag of the long tests. */
  static final String LONG = "ci";

  private Worker() {}

  /** Takes the file that gets a {@link Result} for each class, and the names of the classes. */
  static void main(String[] args) {
    try (LauncherSession session = LauncherFactory.openSession()) {
      for (String name : List.of(args).subList(1, args.length)) {
        Files.writeString(Path.of(args[0]), run(session, name).line() + "\n", CREATE, APPEND);
      }
    } catch (IOException | RuntimeException | Error failure) {
      failure.printStackTrace();
      System.exit(1);
    }
    // A test may have left a thread.
    System.exit(0);
  }

  private static Result run(LauncherSession session, String name) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    session
        .getLauncher()
        .execute(
            request()
                .selectors(selectClass(Entry.TestClass.PACKAGE + name))
                .filters(TagFilter.includeTags(LONG))
                .build(),
            listener);
    TestExecutionSummary summary = listener.getSummary();
    StringWriter failures = new StringWriter();
    summary.printFailuresTo(new PrintWriter(failures), 25);
    System.out.print(failures);
    return new Result(
        name,
        Math.toIntExact(Math.ceilDiv(summary.getTimeFinished() - summary.getTimeStarted(), 1000)),
        summary.getTestsSucceededCount(),
        summary.getTotalFailureCount(),
        summary.getTestsSkippedCount()
            + summary.getTestsAbortedCount()
            + summary.getContainersSkippedCount()
            + summary.getContainersAbortedCount());
  }
}
