package io.ec2cluster.cli;

import com.google.common.collect.ImmutableListMultimap;
import java.util.List;

/** The examples in the help and on the manual pages, by command. */
final class ManualExamples {
  /** A command line and what it does. */
  record Example(String line, String meaning) {}

  private static final ImmutableListMultimap<String, Example> BY_COMMAND =
      ImmutableListMultimap.<String, Example>builder()
          .putAll(
              "",
              of("ec2cluster demo --keep", "Start a cluster on this machine to develop against."),
              of("ec2cluster status", "Show who is the primary, and what needs attention."),
              of(
                  "ec2cluster handover --dry-run",
                  "Show the plan of a switchover, and change nothing."))
          .putAll(
              "stack",
              of(
                  "ec2cluster stack create maindb --engine postgres",
                  "Create three nodes in the default VPC."),
              of(
                  "ec2cluster stack update maindb --replace-nodes",
                  "Give it new nodes with this version, one by one."),
              of("ec2cluster stack delete maindb", "End the cluster, and keep its data."))
          .putAll(
              "init",
              of("ec2cluster init --dry-run", "Show the plan, and change nothing."),
              of("ec2cluster init --deadline 2m", "Wait for a primary for two minutes at most."))
          .putAll(
              "status",
              of("ec2cluster status", "Show every member once."),
              of("ec2cluster status --output json", "The same for a script."))
          .putAll(
              "promote",
              of("ec2cluster promote", "Replace a primary that is proven to be gone."),
              of(
                  "ec2cluster promote --await-offer 5m",
                  "Wait for the primary's handover, which is started there."))
          .putAll(
              "handover",
              of("ec2cluster handover --dry-run", "Show which replica would take over, and how."),
              of("ec2cluster handover", "Swap the roles of the primary and a replica."))
          .putAll("reload", of("ec2cluster reload", "Apply the changed configuration file here."))
          .putAll(
              "restart",
              of(
                  "ec2cluster restart --all --pending",
                  "Restart the members that need it, in turn."),
              of("ec2cluster restart", "Restart this node's server."))
          .putAll(
              "rejoin",
              of("ec2cluster rejoin", "Turn a former primary into a replica, with its data."),
              of("ec2cluster rejoin --reclone", "Copy the primary's data if its own is no use."))
          .putAll(
              "lease",
              of("ec2cluster lease show", "Show which node is the primary, and since when."),
              of("ec2cluster lease check", "For scripts: exit 0 on the primary, 10 elsewhere."))
          .putAll(
              "failover",
              of("ec2cluster failover show", "Show who would take over if the primary died now."),
              of("ec2cluster failover pause --for 2h", "Let nobody take over during planned work."))
          .putAll("history", of("ec2cluster history", "Show the last changes, the newest first."))
          .putAll(
              "pool",
              of("ec2cluster pool leave", "Send no readers here, during maintenance for example."),
              of("ec2cluster pool join", "Serve readers again."))
          .putAll(
              "leave",
              of("ec2cluster leave", "Take a replica out of the cluster."),
              of("ec2cluster leave --last", "Dissolve the cluster on its last node."))
          .putAll(
              "data",
              of("ec2cluster data prune --dry-run", "Show which old data is due for deletion."))
          .putAll(
              "volumes",
              of(
                  "ec2cluster volumes prune --dry-run",
                  "List the volumes that former nodes have left."))
          .putAll(
              "node", of("ec2cluster node may-leave", "Ask whether the cluster needs this node."))
          .putAll("engines", of("ec2cluster engines", "List what is installed."))
          .putAll(
              "config",
              of("ec2cluster config edit", "Change the settings of all nodes in your editor."),
              of("ec2cluster config apply cluster.yaml", "Roll out the settings in a file."),
              of("ec2cluster config check", "Report every mistake at once."),
              of("ec2cluster config show", "Show each value, and where it comes from."))
          .putAll(
              "backup",
              of("ec2cluster backup now", "Take a backup of the primary."),
              of("ec2cluster backup list", "Show the span of time that can be restored."),
              of("ec2cluster backup verify", "Prove in a scratch folder that the backups restore."))
          .putAll(
              "restore",
              of(
                  "ec2cluster restore --table orders --to 2026-01-31T12:00:00Z",
                  "Get one table back as it was then, beside today's."),
              of("ec2cluster restore --to latest", "Bring back a cluster whose nodes are lost."),
              of(
                  "ec2cluster restore --to 2026-01-31T12:00:00Z --accept-data-loss",
                  "Take the whole cluster back to that time."))
          .putAll("doctor", of("ec2cluster doctor", "Check this node for the configured engine."))
          .putAll("agent", of("ec2cluster agent", "Manage this node, as a service does."))
          .putAll(
              "coordination",
              of("ec2cluster coordination create", "Create the shared table; once per account."))
          .putAll(
              "certificates",
              of("ec2cluster certificates authority", "Print what clients should trust."))
          .putAll(
              "standby",
              of("ec2cluster standby promote", "Replace the source, after 'leave --last' there."),
              of("ec2cluster standby start", "Let the replaced cluster follow the new one."))
          .putAll(
              "migrate",
              of(
                  "ec2cluster migrate start --from postgresql://admin@old/shop --password-file pw",
                  "Copy the database 'shop' from another server, and keep following it."),
              of("ec2cluster migrate status", "Show the progress, and what would stop a switch."),
              of("ec2cluster migrate switch", "Let this cluster take over from the source."))
          .putAll(
              "demo",
              of("ec2cluster demo --failover", "Watch a replica take over from a dead primary."),
              of("ec2cluster demo --keep", "Leave a Postgres cluster running, and print its URLs."),
              of(
                  "ec2cluster demo redis --keep",
                  "Leave a Redis cluster running, and print its URLs."),
              of("ec2cluster demo --kill-primary", "Try your application against a failover."),
              of("ec2cluster demo --stop", "Stop the cluster, and delete its data."))
          .putAll(
              "completion",
              of("source <(ec2cluster completion)", "Complete command lines in this bash."),
              of("source <(ec2cluster completion zsh)", "The same in zsh."),
              of("ec2cluster completion fish | source", "The same in fish."))
          .putAll(
              "elb",
              of(
                  "ec2cluster elb count",
                  "Show who is in service, and whether this node may leave."),
              of("ec2cluster elb roll web", "Restart the service 'web' on every instance in turn."),
              of("ec2cluster elb restart web", "Restart the service 'web' when it is its turn."))
          .putAll(
              "etcd",
              of("ec2cluster etcd status", "Show the members and what needs attention."),
              of("ec2cluster etcd run", "Run this node's member, as a service does."))
          .putAll(
              "postgres",
              of("ec2cluster postgres status", "Show the cluster, whatever engine is configured."),
              of(
                  "ec2cluster postgres upgrade-major --to 18 --dry-run",
                  "Check every node for a major upgrade."))
          .putAll(
              "rds",
              of("ec2cluster rds status", "Show every cluster with its replicas."),
              of(
                  "ec2cluster rds create-cluster cluster1 --dry-run",
                  "Show which replicas would be made or deleted."))
          .putAll(
              "redis",
              of("ec2cluster redis status", "Show the cluster, whatever engine is configured."))
          .putAll(
              "script",
              of("ec2cluster script init", "Give this node its role, and run its program."))
          .build();

  private ManualExamples() {}

  /** The examples of a command; an empty name stands for the program itself. */
  static List<Example> of(String command) {
    return BY_COMMAND.get(command);
  }

  private static Example of(String line, String meaning) {
    return new Example(line, meaning);
  }
}
