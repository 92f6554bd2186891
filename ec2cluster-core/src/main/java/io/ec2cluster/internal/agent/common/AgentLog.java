package io.ec2cluster.internal.agent.common;

import com.google.common.base.Ascii;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.Report;
import io.ec2cluster.Report.StepOutcome;
import io.ec2cluster.internal.os.text.StepTitles;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's log, which goes to SLF4J and to the application's listener. It reports changes only:
 * a message about a subject is not repeated while it stays the same. Thread-safe.
 */
public final class AgentLog {
  private static final Logger LOG = LoggerFactory.getLogger("io.ec2cluster.agent");
  private static final String SPEAKER = "agent";

  private static final Pattern WAITED = Pattern.compile(" \\([^()]*\\)$");

  private final ProgressListener listener;
  private final Map<String, String> lastMessages = new ConcurrentHashMap<>();
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  public AgentLog(ProgressListener listener) {
    this.listener = listener;
  }

  /** Reports an event. */
  public void info(String message) {
    LOG.info("{}", message);
    listener.progress(SPEAKER, message);
  }

  /** Reports that the agent has accepted its settings. To the listener, its run is one step. */
  public void started(String message) {
    info(message);
    listener.stepStarted(SPEAKER, message);
  }

  /** Reports the state of a subject, unless it was the last message about it. */
  public void info(String subject, String message) {
    if (remember(subject, message)) {
      info(subject + ": " + message);
    }
  }

  /** Reports an event that somebody should know of. */
  public void warn(String message) {
    LOG.warn("{}", message);
    listener.progress(SPEAKER, message);
  }

  /** Reports a problem of a subject, unless it was the last message about it. */
  public void warn(String subject, String message) {
    if (remember(subject, message)) {
      warned.add(subject);
      warn(subject + ": " + message);
    }
  }

  /** Reports that a subject is healthy again, if a problem was reported before. */
  public void clearWarning(String subject) {
    if (forget(subject)) {
      info(subject + ": healthy again");
    }
  }

  /** Ends a subject without a word. Returns whether a problem of it was reported. */
  public boolean forget(String subject) {
    lastMessages.remove(subject);
    return warned.remove(subject);
  }

  /** Remembers the message. Returns whether it differs from the last one about its subject. */
  private boolean remember(String subject, String message) {
    // The number of attempts and the id of an AWS request are no news.
    String gist =
        message
            .replaceAll("\\b\\d{1,9} attempts", "attempts")
            .replaceAll(", request [^)]{0,200}\\)", ")");
    return !gist.equals(lastMessages.put(subject, gist));
  }

  /** The listener for the agent's plans, which passes on only what they have changed. */
  public ProgressListener steps() {
    return new StepLog();
  }

  /** Plans run one at a time, but not always on the same thread. */
  private final class StepLog implements ProgressListener {
    private volatile boolean cleansUp;
    private volatile String last = "";
    private final Set<String> notDone = ConcurrentHashMap.newKeySet();

    @Override
    public void progress(String step, String message) {
      // A step that waits repeats itself, with the time that has passed in brackets.
      String gist = step + WAITED.matcher(message).replaceFirst("");
      if (!gist.equals(last)) {
        last = gist;
        info(StepTitles.of(step) + ": " + message);
      }
    }

    @Override
    public void stepEnded(Report.StepReport step) {
      boolean finalizer = cleansUp && step.outcome() == StepOutcome.DONE;
      // A task that cannot do its step says so once.
      boolean repeated = step.outcome() == StepOutcome.NOT_DONE && !notDone.add(step.name());
      if (step.outcome() != StepOutcome.NOT_DONE) {
        notDone.remove(step.name());
      }
      if (step.outcome() == StepOutcome.ALREADY_SO || finalizer || repeated) {
        return;
      }
      last = "";
      LOG.info(
          "{}: {} ({} ms){}",
          Ascii.toLowerCase(step.outcome().name()).replace('_', ' '),
          StepTitles.of(step.name()),
          step.elapsed().toMillis(),
          step.detail().isBlank() ? "" : ": " + step.detail());
      listener.stepEnded(step);
    }

    @Override
    public void cleanUpStarted() {
      cleansUp = true;
      listener.cleanUpStarted();
    }

    @Override
    public void cleanUpEnded() {
      cleansUp = false;
      listener.cleanUpEnded();
    }
  }
}
