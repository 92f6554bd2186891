package io.ec2cluster.redis.internal.steps;

import com.google.common.collect.Sets;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.password.PasswordRotations;
import io.ec2cluster.internal.os.tls.NodeCertificate;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.replication.MaxMemoryGuard;
import io.ec2cluster.redis.internal.replication.MissingModules;
import io.ec2cluster.redis.internal.replication.WriteSafety;
import io.ec2cluster.redis.internal.server.AppendOnlyStart;
import io.ec2cluster.redis.internal.server.ApplicationUsers;
import io.ec2cluster.redis.internal.server.ClusterCertificate;
import io.ec2cluster.redis.internal.server.PasswordRotation;
import io.ec2cluster.redis.internal.server.RemovedSettings;
import io.ec2cluster.redis.internal.server.RemovedUserLockout;
import io.ec2cluster.redis.internal.server.RuntimeConfig;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.redis.internal.server.SettingsInUse;
import io.ec2cluster.redis.internal.server.SettingsValidator;
import io.ec2cluster.redis.internal.server.UnlistedUsers;
import io.ec2cluster.redis.internal.server.UnsavedChanges;
import io.ec2cluster.redis.internal.server.WritePause;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.ServerCertificate;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Brings changed settings to the running server. */
public final class Reload implements Maintenance {

  private final Server server;

  public Reload(Server server) {
    this.server = server;
  }

  @Override
  public State state() {
    return server.query(connection -> {
      Map<String, String> pending = new LinkedHashMap<>();
      for (Map.Entry<String, String> running : differing(connection).entrySet()) {
        if (new RuntimeConfig(connection).isImmutable(running.getKey(), running.getValue())) {
          pending.put(running.getKey(), running.getValue());
        }
      }
      ServerInfo info = connection.info();
      RemovedSettings removed = new RemovedSettings(server);
      for (String name : Sets.difference(removed.in(info), removed.resets(info).keySet())) {
        connection.setting(name).ifPresent(running -> pending.put(name, running));
      }
      String valkey = info.get("valkey_version");
      Map<String, String> shared = new LinkedHashMap<>(server.settings().settings());
      shared.put("redis.users", new ApplicationUsers(server).summary());
      return new State(
          valkey.isEmpty() ? info.get("redis_version") : valkey, shared, pending, false);
    });
  }

  private Map<String, String> differing(ServerConnection connection) throws ServerException {
    Map<String, String> running = new LinkedHashMap<>();
    for (String name :
        new RuntimeConfig(connection).differing(server.serverSettings().configured())) {
      running.put(name, connection.setting(name).orElse(""));
    }
    return running;
  }

  @Override
  public void check(Assignment assignment) throws InterruptedException {
    server.access().currentPassword();
    new ApplicationUsers(server).fetchPasswords();
    server.requireUsable();
    checkValues();
  }

  @Override
  public void checkValues() throws InterruptedException {
    SettingsValidator.require(server);
    server.use(connection ->
        MaxMemoryGuard.require(server.serverSettings().configured(), connection.info()));
  }

  @Override
  public void reload(Assignment assignment, StepContext step) throws InterruptedException {
    server.inUse().use(SettingsInUse.Source.RELOADED);
    Optional<NodeCertificate> certificate = new ClusterCertificate(server).find();
    if (certificate.isPresent()) {
      certificate.get().renewIfPossible(step);
    }
    new AppendOnlyStart(server).run(step);
    try (ServerConnection connection = server.open()) {
      Map<String, String> before = differing(connection);
      RuntimeConfig running = new RuntimeConfig(connection);
      try {
        var _ = running.apply(server.serverSettings().configured());
      } catch (EnvironmentException refused) {
        before.keySet().removeAll(running.differing(server.serverSettings().configured()));
        var _ = running.apply(before);
        throw new UsageException(refused.getMessage() + ". The old settings are back", refused);
      }
    } catch (ServerException refused) {
      throw new EnvironmentException(refused.text(), refused);
    }
    new SettingsSteps(server, assignment.role(), () -> assignment).write();
    new SettingsTrial(server).accept();
    new RemovedUserLockout(server).delete(step);
    new UserSteps(server).apply();
    new UnlistedUsers(server).accessWarning().ifPresent(text -> step.note("warning: " + text));
    for (Step rotation : PasswordRotations.asFarAsPossible(new PasswordRotation(server).steps())) {
      rotation.action().run(step);
    }
  }

  @Override
  public void resume(StepContext step) {
    server.demotion().abandon(step);
    new WritePause(server).end(step);
  }

  @Override
  public void restore(Role role, Map<String, String> values) {
    server.inUse().goBack(values);
    Map<String, String> restored = server.inUse().written();

    restored.putAll(values);
    server.config().write(restored);
  }

  @Override
  public Optional<String> missingSoftware(boolean fresh) {
    return new MissingModules(server).find(fresh);
  }

  @Override
  public Set<String> unapplied() {
    Set<String> names = new TreeSet<>(server.inUse().untried());
    server.use(connection -> names.addAll(differing(connection).keySet()));
    if (!new ApplicationUsers(server).exist()
        || !new RemovedUserLockout(server).names().isEmpty()) {
      names.add("users");
    }
    return names;
  }

  @Override
  public List<Caveat> caveatsOf(Member member) {
    return new WriteSafety(server)
        .of(member).stream().map(text -> new Caveat(text, false)).toList();
  }

  @Override
  public List<Loss> losses() {
    return new UnsavedChanges(server)
        .warnings().stream().map(text -> new Loss(text, false)).toList();
  }

  @Override
  public Optional<ServerCertificate> certificate() {
    return new ClusterCertificate(server).find().map(ServerCertificate.class::cast);
  }
}
