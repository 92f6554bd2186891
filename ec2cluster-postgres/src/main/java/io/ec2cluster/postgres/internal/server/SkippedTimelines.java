package io.ec2cluster.postgres.internal.server;

import io.ec2cluster.host.OwnedFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Placeholders for the histories of timelines that other primaries may have used. A promotion takes
 * the first number without a history, and a recovery looks no further than that (source, {@code
 * findNewestTimeLine}). A standby asks its primary for the history of each number, and cannot
 * follow without ({@code WalRcvFetchTimeLineHistoryFiles}). So those below a real history stay.
 */
public final class SkippedTimelines {
  /** It names no parent, so a running standby never turns to it ({@code rescanLatestTimeLine}). */
  private static final String PLACEHOLDER = "# This cluster has skipped this timeline.\n";

  private final DataDirectory data;
  private final OwnedFiles files;

  public SkippedTimelines(Server server) {
    this(server.data(), server.files());
  }

  SkippedTimelines(DataDirectory data, OwnedFiles files) {
    this.data = data;
    this.files = files;
  }

  static boolean isPlaceholder(Path history) {
    return OwnedFiles.read(history).equals(PLACEHOLDER);
  }

  /** Keeps the promotion that follows from taking a lower timeline than this one. */
  public void skipTo(int timeline) {
    write(data.newestHistory() + 1, timeline);
  }

  /** Adds those that a promotion has skipped because the archive has them. */
  public void fillGap() {
    int own = data.newestHistory();
    int first = own;
    while (first > 2 && !Files.exists(data.history(first - 1))) {
      first--;
    }
    write(first, own);
  }

  /** Upwards, so that a run that is cut off leaves a gap which the next one finds. */
  private void write(int first, int end) {
    for (int skipped = first; skipped < end; skipped++) {
      files.write(data.history(skipped), PLACEHOLDER);
    }
  }

  /**
   * Removes those that no promotion has followed. A standby that starts would take the last for its
   * target and fail, and a running one would not fetch a real history of the same number.
   */
  public void removeUnused() {
    int newest = data.newestHistory();
    data.histories().stream()
        .filter(timeline -> timeline > newest)
        .map(data::history)
        .filter(SkippedTimelines::isPlaceholder)
        .forEach(OwnedFiles::deleteTree);
  }

  /** Those that a promotion has followed. */
  public List<Path> used() {
    int newest = data.newestHistory();
    return data.histories().stream()
        .filter(timeline -> timeline < newest)
        .map(data::history)
        .filter(SkippedTimelines::isPlaceholder)
        .toList();
  }
}
