package io.ec2cluster.script;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.host.RunnableProgram;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * An engine for any software with one primary. The user's own programs operate the software;
 * ec2cluster decides which node has which role and publishes the result. Stateless.
 *
 * <p>A program gets these environment variables in addition to those of ec2cluster itself:
 *
 * <ul>
 *   <li>{@code EC2CLUSTER_CLUSTER}, {@code EC2CLUSTER_INSTANCE_ID}, {@code
 *       EC2CLUSTER_PRIMARY_NAME}, and {@code EC2CLUSTER_REPLICA_NAME} if there is one
 *   <li>once the role is decided: {@code EC2CLUSTER_ROLE} ({@code primary} or {@code replica}),
 *       {@code EC2CLUSTER_EPOCH}, {@code EC2CLUSTER_FOUNDING} ({@code true} if this node founds the
 *       cluster; only then may the program create an empty data set), {@code
 *       EC2CLUSTER_PRIMARY_ADDRESS}, {@code EC2CLUSTER_PRIMARY_PORT}
 *   <li>{@code EC2CLUSTER_METADATA_<KEY>} for each key of the instance metadata, and of the user
 *       data if that is a JSON object; the key is in upper case, with {@code _} for everything
 *       except letters and digits
 * </ul>
 *
 * <p>Programs must be repeatable, because after a crash the same command runs the same program
 * again. If {@code check} is set and the engine is running, a program that has already done its
 * work for the same role, epoch and primary is not repeated.
 */
public final class ScriptEngine implements RoleEngine {
  /** The engine's id, which is also the name of its configuration section. */
  public static final String ID = "script";

  private static final Finding WITHOUT_CRASHED =
      Finding.warning(
          "script.kill is set and script.crashed is not, so a crashed server is neither replaced nor restarted",
          "set script.crashed");

  /** Used by ServiceLoader and by applications. */
  public ScriptEngine() {}

  @Override
  public String id() {
    return ID;
  }

  @Override
  public String summary() {
    return "Any software with one primary, driven by programs of your own";
  }

  @Override
  public Class<? extends Record> settings() {
    return ScriptSettings.class;
  }

  /** Checks that the programs exist. It does not run them, because their effects are unknown. */
  @Override
  public List<Inspection> inspections(OperationContext context) {
    ScriptSettings settings = context.settings(ScriptSettings.class);
    Machine machine = Machine.current();
    Map<String, List<String>> programs =
        ImmutableMap.<String, List<String>>builder()
            .put("primary", settings.primary())
            .put("replica", settings.replica())
            .put("promote", settings.promote())
            .put("demote", settings.demote())
            .put("start", settings.start())
            .put("stop", settings.stop())
            .put("check", settings.check())
            .put("kill", settings.kill())
            .put("crashed", settings.crashed())
            .buildOrThrow();
    List<Inspection> inspections = new ArrayList<>();
    programs.forEach((setting, arguments) -> {
      if (!arguments.isEmpty()) {
        inspections.add(
            new Inspection(
                "program " + setting,
                "",
                () -> RunnableProgram.look("script." + setting, arguments.get(0), machine)));
      }
    });
    if (!settings.kill().isEmpty() && settings.crashed().isEmpty()) {
      inspections.add(new Inspection("program crashed", "", () -> WITHOUT_CRASHED));
    }
    return inspections;
  }

  @Override
  public EngineNode node(OperationContext context) {
    return new ScriptNode(context, context.settings(ScriptSettings.class));
  }
}
