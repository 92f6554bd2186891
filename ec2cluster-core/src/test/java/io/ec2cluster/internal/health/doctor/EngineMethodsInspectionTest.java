package io.ec2cluster.internal.health.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.doctor.Finding;
import io.ec2cluster.internal.primary.candidates.MissingMethod;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class EngineMethodsInspectionTest {
  @Test
  void anEngineWithNothingOptionalLacksNothing() {
    assertThat(look(new Plain())).isEqualTo(Finding.ok("none is missing"));
  }

  @Test
  void eachMethodThatIsNeededIsNamed() {
    EngineNode half =
        new Plain() {
          @Override
          public Standing standing() {
            return Standing.silent("stopped");
          }

          @Override
          public List<String> killCommand() {
            return List.of("kill");
          }
        };

    assertThat(look(half).verdict()).isEqualTo(Finding.Verdict.PROBLEM);
    assertThat(look(half).found())
        .contains("lacks followers()", "lacks standingOf()", "lacks hasCrashed()");
    assertThat(look(asPlugIn(half))).isEqualTo(look(half));
  }

  private static EngineNode asPlugIn(EngineNode node) {
    return (EngineNode)
        Proxy.newProxyInstance(
            EngineNode.class.getClassLoader(),
            new Class<?>[] {EngineNode.class},
            new MissingMethod.Wrapping(
                node, (self, method, arguments) -> method.invoke(node, arguments)));
  }

  @Test
  void followersThatCannotTakeOverAreReported() {
    assertThat(look(new Whole("i-2", OptionalLong.of(0)))).isEqualTo(Finding.ok("none is missing"));
    assertThat(look(new Whole("10.0.0.2", OptionalLong.of(0))).found())
        .contains("names [10.0.0.2], and none of the replicas [i-2]");
    assertThat(look(new Whole("i-2", OptionalLong.empty())).found()).contains("no replica's lag");
  }

  private static Finding look(EngineNode node) {
    return EngineMethodsInspection.look(node, () -> List.of(new Member("i-2", "10.0.0.2", 1)));
  }

  private static class Plain implements EngineNode {
    @Override
    public int port() {
      return 1;
    }

    @Override
    public NodeData data() {
      return NodeData.unknown("");
    }

    @Override
    public Probe probe() {
      return Probe.of(Probe.Running.YES, "");
    }

    @Override
    public List<Step> prepare(Role role, Supplier<Assignment> assignment) {
      return List.of();
    }

    @Override
    public List<Step> start(Role role, Supplier<Assignment> assignment) {
      return List.of();
    }

    @Override
    public List<Step> verify(Role role, Supplier<Assignment> assignment) {
      return List.of();
    }

    @Override
    public List<Step> promote(Supplier<Assignment> assignment) {
      return List.of();
    }

    @Override
    public List<Step> demote(Supplier<Assignment> assignment) {
      return List.of();
    }

    @Override
    public List<Step> stop() {
      return List.of();
    }
  }

  private static final class Whole extends Plain {
    private final Follower follower;

    Whole(String name, OptionalLong lag) {
      follower = new Follower(name, true, "", false, lag, Optional.empty());
    }

    @Override
    public Standing standing() {
      return new Standing(
          Standing.Answer.YES,
          Optional.of(Role.PRIMARY),
          Optional.empty(),
          Optional.of(Position.counted(0, 1, "")),
          Optional.empty(),
          Optional.empty(),
          "");
    }

    @Override
    public Standing standingOf(Member member) {
      return Standing.silent("");
    }

    @Override
    public List<Follower> followers() {
      return List.of(follower);
    }

    @Override
    public List<String> killCommand() {
      return List.of("kill");
    }

    @Override
    public boolean hasCrashed() {
      return false;
    }
  }
}
