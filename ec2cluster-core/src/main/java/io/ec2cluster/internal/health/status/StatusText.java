package io.ec2cluster.internal.health.status;

import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.backup.BackupHealth;
import io.ec2cluster.internal.os.text.Sizes;
import io.ec2cluster.internal.os.text.TextTable;
import io.ec2cluster.internal.store.record.RoleChange;
import io.ec2cluster.role.LeaseReport;
import io.ec2cluster.role.StatusReport;
import io.ec2cluster.role.StorageReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Formats the answers of {@code status} and {@code lease show} for people. */
public final class StatusText {
  /** The role of the node that holds the role record of a standby cluster. */
  static final String STANDBY = "standby";

  private StatusText() {}

  static String of(StatusReport report, Optional<RoleChange> change, Instant now) {
    StringBuilder here = new StringBuilder();
    report.lastBackup().ifPresent(last -> line(here, "last backup", BackupHealth.age(last, now)));
    report
        .lastVerified()
        .ifPresent(last -> line(here, "last verified", BackupHealth.age(last, now)));
    line(here, "this node", report.instance() + ": " + report.node().description());
    line(here, "data", report.node().data());
    return of(report, change, here);
  }

  static String ofOutsider(StatusReport report, Optional<RoleChange> change) {
    StringBuilder here = new StringBuilder();
    line(here, "not asked", report.node().description());
    return of(report, change, here);
  }

  private static String of(StatusReport report, Optional<RoleChange> change, StringBuilder here) {
    StringBuilder text = new StringBuilder();
    // In JSON the verdict follows the findings, and its words are stable.
    boolean partly = report.findings().stream().anyMatch(one -> one.is(HealthCheck.NOT_CHECKED));
    line(
        text,
        "verdict",
        report
            .verdict()
            .replaceFirst(" above$", " below")
            .replaceFirst("^healthy$", partly ? "healthy as far as checked: see below" : "$0"));
    text.append('\n');
    if (!report.members().isEmpty()) {
      text.append(TextTable.of(rows(report))).append('\n');
    }
    for (HealthFinding finding : report.findings()) {
      line(text, label(finding), "[" + finding.check() + "] " + finding.message());
    }
    text.append(report.findings().isEmpty() ? "" : "\n");
    line(text, "cluster", report.cluster());
    text.append(of(report.record()));
    change.ifPresent(last -> line(text, "last change", last.by() + " at " + last.at()));
    for (StatusReport.Pooled member : report.pool()) {
      line(
          text,
          "replica",
          member.instance() + " at " + member.target() + ", weight " + member.weight());
    }
    return text.append(here).toString();
  }

  private static String label(HealthFinding finding) {
    if (StatusVerdict.isContradiction(finding)) {
      return "contradiction";
    }
    return finding.isProblem() ? "problem" : "notice";
  }

  private static List<List<String>> rows(StatusReport report) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "NODE",
            "ROLE",
            "INSTANCE",
            "ANSWERS",
            "POSITION",
            "LAG",
            "SLOT",
            "POOL",
            "CONFIG",
            "RECORD"));
    for (StatusReport.MemberStatus member : report.members()) {
      boolean standby =
          member.instance().equals(report.instance())
              && report.node().role().equals(Optional.of(STANDBY));
      rows.add(
          List.of(
              member.instance(),
              standby ? STANDBY : member.role().orElse("-"),
              member.state().orElse("-"),
              answers(member.answers()),
              member.position().orElse("-"),
              (standby ? report.node().lagBytes() : member.lagBytes()).map(Sizes::text).orElse("-"),
              member.slot().orElse("-"),
              member.inPool() ? "in" : "-",
              member.configVersion().map(String::valueOf).orElse("-"),
              member.owner() ? report.record().state().orElse("-") : "-"));
    }
    return withValues(rows);
  }

  /** An engine without slots, for example, has no column of them. */
  private static List<List<String>> withValues(List<List<String>> rows) {
    List<Integer> columns =
        IntStream.range(0, rows.get(0).size())
            .filter(column -> rows.stream().skip(1).anyMatch(row -> !row.get(column).equals("-")))
            .boxed()
            .toList();
    return rows.stream().map(row -> columns.stream().map(row::get).toList()).toList();
  }

  private static String answers(String word) {
    return switch (word) {
      case "denied" -> "refuses";
      case "untold" -> "-";
      default -> word;
    };
  }

  public static String of(LeaseReport report) {
    StringBuilder text = new StringBuilder();
    line(text, "role record", report.name() + (report.present() ? "" : " (none)"));
    report
        .state()
        .ifPresent(value -> line(text, "state", value + forEpoch(report) + meaning(report, value)));
    report
        .owner()
        .ifPresent(value -> line(text, "owner", value + " at " + report.address().orElse("?")));
    report.dataIdentity().ifPresent(value -> line(text, "data id", value));
    report.claimedAt().ifPresent(value -> line(text, "claimed", value.toString()));
    report.publishedAt().ifPresent(value -> line(text, "published", value.toString()));
    report.former().ifPresent(value -> line(text, "former owner", value));
    Optional<String> forwardsTo = report.storage().flatMap(StorageReport::forwardsTo);
    List<String> targets = forwardsTo.map(List::of).orElse(report.primaryTargets());
    line(
        text,
        "primary name",
        report.primaryName()
            + " -> "
            + (targets.isEmpty() ? "(none)" : String.join(", ", targets)));
    report
        .storage()
        .filter(any -> report.present())
        .ifPresent(storage -> line(text, "stored", RoleStoreAndDnsStatus.place(storage)));
    forwardsTo.ifPresent(other -> line(text, "clients", "forwarded to " + other));
    report
        .storage()
        .flatMap(RoleStoreAndDnsStatus::mirror)
        .ifPresent(state -> line(text, "DNS names", state));
    return text.toString();
  }

  private static String meaning(LeaseReport report, String state) {
    String owner = report.owner().orElse("?");
    return switch (state) {
      case "published" -> ": " + owner + " is the primary";
      case "claimed" -> ": " + owner + " is becoming the primary";
      case "handover" -> ": " + owner + " is handing over";
      default -> ": no node is the primary";
    };
  }

  private static String forEpoch(LeaseReport report) {
    return ", epoch " + report.epoch().map(String::valueOf).orElse("?");
  }

  /** Appends a labelled line. */
  static void line(StringBuilder text, String label, String value) {
    text.append(String.format("%-14s%s%n", label, value));
  }
}
