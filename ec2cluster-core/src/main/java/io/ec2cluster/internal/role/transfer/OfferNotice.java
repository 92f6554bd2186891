package io.ec2cluster.internal.role.transfer;

import com.google.common.base.Splitter;
import io.ec2cluster.role.Handover;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleView;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The text of a call that tells the candidate's agent what the offer in the role record looks like.
 * Clients would wait for a reading. It is no order: the agent takes the role by a write that fails
 * unless the record holds exactly this. An older agent takes it for any call, and reads.
 */
public final class OfferNotice {
  /**
   * An agent's answer to an invitation. One that answers otherwise is older, and takes a position
   * that it does not know for the final one.
   */
  public static final String ACCEPTED = "has accepted, and will check the final position";

  private static final String SEPARATOR = "&";
  private static final int WORDS = 4;

  private OfferNotice() {}

  /**
   * The text for an offer.
   *
   * @param invitation the call that the agent has answered by accepting
   */
  public static String text(String invitation, RoleRecord offered) {
    Handover offer = offered.handover().orElseThrow();
    return String.join(
        SEPARATOR, invitation, offered.nonce(), offer.position(), offer.deadline().toString());
  }

  /**
   * The record by a call; empty unless that is a notice which continues this invitation.
   *
   * @param invited the reading that showed the invitation
   */
  public static Optional<RoleView> read(
      String call, String invitation, RoleView invited, String self) {
    List<String> words = Splitter.on(SEPARATOR).splitToList(call);
    if (words.size() != WORDS || !words.get(0).equals(invitation)) {
      return Optional.empty();
    }
    try {
      Handover offer = new Handover(words.get(2), self, Instant.parse(words.get(3)));
      return Optional.of(invited.withOffer(offer, words.get(1)));
    } catch (IllegalArgumentException | DateTimeException garbled) {
      return Optional.empty();
    }
  }
}
