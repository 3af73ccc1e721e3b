package io.cusinart.core.actors;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.core.actors.ActorEnvelope.Letter;
import io.cusinart.core.services.PeerId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The flow control of a link, as a peer sees it. */
final class ActorLinkTest implements ActorLink.Listener {

  /** Counts as a quarter of the window. */
  private static final byte[] BODY = new byte[(256 << 10) - 128];

  private static final Letter MESSAGE = new Letter(Letter.MESSAGE, 0, BODY);
  private static final Letter REPLY = new Letter(Letter.REPLY, 1, BODY);
  private static final Letter FOR_STAGE = new Letter(Letter.REPLY, -1, BODY);
  private static final long QUARTER = 256 << 10;

  private final List<ActorEnvelope> sent = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final ActorLink link = new ActorLink(new PeerId(new NodeId("b"), 1), sent::add, this);
  private boolean room = true;
  private boolean peerFull;
  private long sequence;

  @Override
  public boolean hasRoom() {
    return room;
  }

  @Override
  public void onUp(PeerId peer, long session) {
    events.add("up");
  }

  @Override
  public void onLetter(PeerId peer, Letter letter) {
    events.add("letter");
  }

  @Override
  public void onDown(PeerId peer, String reason) {
    events.add(reason);
  }

  private void receive(long credit, Letter... letters) {
    link.onEnvelope(new ActorEnvelope(0, sequence, true, List.of(letters), credit, peerFull));
    sequence += letters.length;
  }

  private void sendMessages(int count) {
    for (int i = 0; i < count; i++) {
      assertThat(link.send(0, MESSAGE, 0)).isTrue();
    }
  }

  private int sentLetters() {
    return sent.stream().mapToInt(each -> each.letters().size()).sum();
  }

  @Test
  void letterWaitsUntilItBeginsBelowTheCredit() {
    receive(1 + 2 * QUARTER);
    sendMessages(5);
    assertThat(sentLetters()).isEqualTo(2);

    receive(2 + 2 * QUARTER);
    assertThat(sentLetters()).isEqualTo(3);
    assertThat(link.heldBytes()).isEqualTo(2 * QUARTER);
  }

  @Test
  void onlyTheReplyForAStageOvertakesAndOnlyWhileThePeerIsFull() {
    receive(1);
    List.of(MESSAGE, REPLY, FOR_STAGE).forEach(each -> link.send(0, each, 0));
    assertThat(sentLetters()).isZero();

    peerFull = true;
    receive(1);
    assertThat(sent.stream().flatMap(each -> each.letters().stream())).containsExactly(FOR_STAGE);

    peerFull = false;
    receive(1);
    link.send(0, FOR_STAGE, 0);
    receive(1 + 8 * QUARTER);
    assertThat(sent.stream().flatMap(each -> each.letters().stream()))
        .containsExactly(FOR_STAGE, MESSAGE, REPLY, FOR_STAGE);
  }

  @Test
  void overtakingRepliesWaitForTheRefundOfEarlierOnes() {
    peerFull = true;
    receive(1);
    for (int i = 0; i < 40; i++) {
      link.send(0, FOR_STAGE, 0);
    }
    link.flush();
    assertThat(sentLetters()).isEqualTo(21);

    receive(1 + 3 * QUARTER);
    assertThat(sentLetters()).isEqualTo(24);
  }

  @Test
  void fullMailboxWithholdsCreditAndKeepsTheSession() {
    receive(1);
    room = false;
    receive(1, MESSAGE, MESSAGE, MESSAGE, MESSAGE);
    link.onTick();
    assertThat(sent.getLast().credit()).isEqualTo(1 + 4 * QUARTER);

    room = true;
    link.grantCredit();
    assertThat(sent.getLast().credit()).isEqualTo(1 + 8 * QUARTER);
    assertThat(events).containsExactly("up", "letter", "letter", "letter", "letter");
  }

  @Test
  void peerComesUpWithoutCreditWhileTheMailboxIsFull() {
    room = false;
    receive(1);

    assertThat(events).containsExactly("up");
    assertThat(sent.getLast().credit()).isOne();
  }

  @Test
  void repliesAreRefundedWhileTheMailboxIsFull() {
    receive(1);
    room = false;
    receive(1, MESSAGE, MESSAGE, MESSAGE, REPLY);

    assertThat(sent.getLast().credit()).isEqualTo(1 + 5 * QUARTER);
  }
}
