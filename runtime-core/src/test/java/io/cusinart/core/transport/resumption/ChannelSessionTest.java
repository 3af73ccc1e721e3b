package io.cusinart.core.transport.resumption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.TestSeed;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.transport.StreamRejectedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Two sessions whose links deliver when the test says so. A message is its size in bytes. */
final class ChannelSessionTest {

  private static final int LIMIT = 1_000_000;

  private final KeptBytes limit = new KeptBytes(LIMIT);
  private final ChannelSession<Integer, Integer> sender = createSession();
  private final ChannelSession<Integer, Integer> receiver = createSession();
  private final List<Integer> delivered = new ArrayList<>();

  private final class Link implements SessionLink<Integer> {
    final List<Envelope<Integer>> sent = new ArrayList<>();
    boolean closed;

    @Override
    public boolean accepts(int bytes) {
      return !closed;
    }

    @Override
    public boolean send(Envelope<Integer> envelope) {
      return !closed && sent.add(envelope);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {}

    @Override
    public boolean isClosed() {
      return closed;
    }

    @Override
    public void close() {
      closed = true;
    }

    void deliverTo(ChannelSession<Integer, Integer> peer) {
      peer.receive(sent, delivered::addAll);
    }
  }

  private ChannelSession<Integer, Integer> createSession() {
    return ChannelSession.resumable(each -> each, limit, each -> each);
  }

  private Link connect(ChannelSession<Integer, Integer> session) {
    var link = new Link();
    session.use(link);
    return link;
  }

  @Test
  void eachMessageIsDeliveredOnceInAnyOrderOfOldAndNewLinks() {
    Link old = connect(sender);
    IntStream.range(0, 500).forEach(sender::send);
    old.sent.addAll(connect(sender).sent);
    Collections.shuffle(old.sent, new Random(TestSeed.get()));

    old.deliverTo(receiver);
    connect(receiver).deliverTo(sender);

    assertThat(delivered).hasSize(500).doesNotHaveDuplicates();
    assertThat(sender.isAcknowledged()).isTrue();
  }

  @Test
  void messageBeyondTheSharedLimitIsSentOnlyOnce() {
    ChannelSession<Integer, Integer> other = createSession();
    connect(other);
    other.send(LIMIT);
    Link lost = connect(sender);
    sender.send(LIMIT + 1);
    sender.send(1);
    other.release();
    sender.send(LIMIT + 2);

    connect(sender).deliverTo(receiver);

    assertThat(lost.sent).hasSize(3);
    assertThat(delivered).containsExactly(1, LIMIT + 2);
  }

  @Test
  void messageThatBreaksEveryLinkIsAbandonedAndLaterOnesAreAcknowledged() {
    connect(sender);
    sender.send(1);
    for (int i = 0; i < ChannelSession.MAX_RETRANSMISSIONS; i++) {
      assertThat(connect(sender).sent).containsExactly(new Envelope.Data<>(1, 1, 1));
    }

    Link last = connect(sender);
    sender.send(2);
    last.deliverTo(receiver);
    connect(receiver).deliverTo(sender);

    assertThat(delivered).containsExactly(2);
    assertThat(sender.isAcknowledged()).isTrue();
  }

  @Test
  void registryRecognizesTheDuplicatesOfADepartedNodeAndRefusesAnEarlierSession() {
    var registry = new SessionRegistry<>(this::createSession);
    Link repeating = connect(sender);
    sender.send(1);
    Function<ChannelSession<Integer, Integer>, Link> linker =
        session -> {
          repeating.deliverTo(session);
          return new Link();
        };

    registry.open(new SessionId(5, 1), linker).close();
    registry.sweep(_ -> false);
    registry.open(new SessionId(5, 1), linker);
    assertThat(delivered).hasSize(1);

    registry.open(new SessionId(5, 2), linker);
    assertThat(delivered).hasSize(2);
    assertThatThrownBy(() -> registry.open(new SessionId(5, 1), linker))
        .isInstanceOf(StreamRejectedException.class);
  }

  @Test
  void gapsAreLimited() {
    var numbers = new ReceivedNumbers();
    LongStream.rangeClosed(1, ReceivedNumbers.MAX_GAPS).forEach(each -> numbers.add(2 * each));

    assertThatThrownBy(() -> numbers.add(Long.MAX_VALUE)).isInstanceOf(ProtocolFailure.class);
  }
}
