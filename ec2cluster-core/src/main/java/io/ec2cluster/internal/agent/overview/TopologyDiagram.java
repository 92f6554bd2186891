package io.ec2cluster.internal.agent.overview;

import com.google.common.base.Ascii;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A drawing of the cluster: the primary on the left, the others on the right, and a line to each
 * one that follows it. Numbers are in the units of the SVG.
 *
 * @param label the same in words
 */
record TopologyDiagram(int width, int height, String label, List<Box> boxes, List<Line> lines) {
  private static final int BOX_WIDTH = 172;
  private static final int BOX_HEIGHT = 44;
  private static final int GAP = 12;

  /** Half of a border lies outside its box. */
  private static final int BORDER = 2;

  private static final int RIGHT = BOX_WIDTH + 40;
  private static final int LONGEST_NAME = 20;
  private static final int LONGEST_STATE = 25;

  /** A member. */
  record Box(int x, int y, String name, String state, Severity level, boolean primary) {
    int width() {
      return BOX_WIDTH;
    }

    int height() {
      return BOX_HEIGHT;
    }
  }

  /** The path of a line to a follower. */
  record Line(String path) {}

  /** The drawing; empty for fewer than two members. */
  static Optional<TopologyDiagram> of(List<MemberModel> members) {
    if (members.size() < 2) {
      return Optional.empty();
    }
    List<MemberModel> others = members.stream().filter(member -> !member.owner()).toList();
    int height = others.size() * (BOX_HEIGHT + GAP) - GAP;
    int middle = (height - BOX_HEIGHT) / 2;
    List<Box> boxes = new ArrayList<>();
    List<Line> lines = new ArrayList<>();
    members.stream()
        .filter(MemberModel::owner)
        .findFirst()
        .ifPresent(owner -> boxes.add(box(0, middle, owner)));
    for (int i = 0; i < others.size(); i++) {
      MemberModel other = others.get(i);
      int y = i * (BOX_HEIGHT + GAP);
      boxes.add(box(RIGHT, y, other));
      if (other.follows()) {
        lines.add(line(middle + BOX_HEIGHT / 2, y + BOX_HEIGHT / 2));
      }
    }
    return Optional.of(
        new TopologyDiagram(
            RIGHT + BOX_WIDTH + BORDER,
            height + BORDER,
            label(members),
            List.copyOf(boxes),
            lines));
  }

  private static Box box(int x, int y, MemberModel member) {
    String lag = member.follows() ? member.lag().map(", %s behind"::formatted).orElse("") : "";
    return new Box(
        x,
        y,
        Ascii.truncate(member.id(), LONGEST_NAME, "…"),
        Ascii.truncate(member.state() + lag, LONGEST_STATE, "…"),
        member.level(),
        member.owner());
  }

  private static Line line(int from, int to) {
    int bend = (BOX_WIDTH + RIGHT) / 2;
    return new Line(
        "M%d %dC%d %d %d %d %d %d".formatted(BOX_WIDTH, from, bend, from, bend, to, RIGHT, to));
  }

  private static String label(List<MemberModel> members) {
    return String.join(
        "; ", members.stream().map(member -> member.id() + ": " + member.state()).toList());
  }
}
