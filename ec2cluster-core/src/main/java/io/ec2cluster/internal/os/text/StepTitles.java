package io.ec2cluster.internal.os.text;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.Report;

/**
 * The words by which logs and text output call a step. Its {@link Report.StepReport#name name} is
 * stable, because programs rely on it; its title may change with any version.
 */
public final class StepTitles {
  private static final ImmutableMap<String, String> BY_NAME =
      ImmutableMap.<String, String>builder()
          .put("claim the role", "decide whether this node is the primary or a replica")
          .put("take the role", "claim the primary's role")
          .put("offer the role", "let the replica take over")
          .put("give the role up", "record that this node is no longer the primary")
          .put("take the role back", "make this node the primary again")
          .put("say that nobody took the role", "complete the handover")
          .put("tell whether the engine runs", "record whether the server is running")
          .put("end the call", "collect the other node's result")
          .put("keep the way back open", "prepare to resume as the primary if the handover fails")
          .put(
              "say what the start at boot needs",
              "explain how to keep the server from starting on its own at boot")
          .put(
              "guard the start at boot",
              "make systemd check the role record before it starts the server")
          .put("say what to set", "list the settings that you have to make")
          .put("say who follows the primary", "list the replicas of the new primary")
          .put("see that the candidate is there", "check that a replica is ready to take over")
          .put("check that the invitation stands", "check that the handover is still agreed")
          .put("accept the invitation", "tell the primary that this replica is ready")
          .put("wait until the candidate has everything", "wait until the replica has all writes")
          .put("wait for the candidate", "wait until the replica has become the primary")
          .put("wait for the offer", "wait until the primary hands over")
          .put("reach the final position", "wait until this node has the old primary's last writes")
          .put("look at the old primary again", "check that the old primary has not come back")
          .put("retire the write lease", "turn off the watchdog of the former primary")
          .put("note the stop", "record that the stop is planned")
          .put("close the handover", "record that the handover is complete")
          .put("check who has the role", "check that the chosen replica is still the primary")
          .put("close the restart", "record that the restart is complete")
          .put(
              "report what waits for a restart",
              "tell the other nodes whether a restart is still needed")
          .put("close the roll", "record that the rolling restart is complete")
          .put("note the data's epoch", "record which primary the data comes from")
          .put("note the replicas", "record the list of replicas")
          .put("look at this node", "check this node's state")
          .put("report what was lost", "record in the failover history whether commits were lost")
          .put("wait for the turn to copy", "wait until no other node copies the primary")
          .put("end the turn to copy", "let other nodes copy the primary")
          .put("let the table decide", "move the role record to DynamoDB")
          .put("let the zone decide", "move the role record to Route 53")
          .put("update the mirror", "update the copy in Route 53")
          .put("make the table", "create the DynamoDB table")
          .put("move the role to the table", "move the role record to the DynamoDB table")
          .put(
              "let the agents read their files",
              "wait for the agents to read their configuration files")
          .put("leave the role record", "remove this node from the role record")
          .put("leave the members", "remove this node from the list of members")
          .put("dissolve the cluster", "shut the cluster down")
          .put(
              "shut out older data",
              "keep nodes with data from before the restore from becoming the primary")
          .put("keep the version", "record the new version of the configuration")
          .put(
              "keep the log for the other members",
              "create replication slots for the other members")
          .put("archive the kept log", "archive the WAL that this node could not archive before")
          .put("archive the current log", "archive the current WAL")
          .put(
              "archive the skipped timelines",
              "archive the history of skipped timelines, if there are any")
          .put("look for later timelines", "find the highest timeline in use")
          .put("let replicas in", "create the replication user")
          .put("let former primaries rewind", "grant the rights that pg_rewind needs")
          .put("move the package's cluster aside", "move Debian's default cluster aside")
          .put("start without the primary", "start the replica early if its primary is down")
          .put(
              "stop a server that is no standby",
              "stop the server if it runs as an outdated primary")
          .put(
              "make the data follow the primary",
              "prepare this node's data for replication from the primary")
          .put("turn to the primary", "point the replica at the primary")
          .put("follow the primary's name", "switch replication to the primary's DNS name")
          .put(
              "follow the members' password",
              "apply a change of the members' password, if there is one")
          .put("let the other replicas follow", "have the other replicas follow the new primary")
          .put("let commits wait for replicas", "set the synchronous replicas")
          .put("name the new founding", "give up the old cluster and choose the new one's members")
          .put("look for unread data", "check for data files that Redis would not load")
          .buildOrThrow();

  private StepTitles() {}

  /** The title of the step with this name. Most names are their own title. */
  public static String of(String name) {
    return BY_NAME.getOrDefault(name, name);
  }
}
