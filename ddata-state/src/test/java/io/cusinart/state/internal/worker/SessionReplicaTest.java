package io.cusinart.state.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.state.internal.ChangeTracker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

/** The wait for a writer that does not answer, in simulated time. */
final class SessionReplicaTest {

  private static final long WRITER = 7;

  private final List<Runnable> timers = new ArrayList<>();
  private final LongAdder misses = new LongAdder();
  private long nanos;
  private long arrived;
  private long stable;
  private NodeState writerState = NodeState.UP;
  private final SessionReplica replica =
      new SessionReplica(new SilentWriter(), () -> {}, this::members, new Timers(), misses::add);

  private MembershipView members() {
    var writer = new NodeInfo(new NodeId("writer"), WRITER, "", Set.of(), true, writerState);
    return new MembershipView(new PeerId(new NodeId("reader"), 1), true, List.of(writer), 2);
  }

  private CompletableFuture<Void> catchUp(long number) {
    return replica.catchUp(StateToken.of(WRITER, number));
  }

  private void advance(int seconds) {
    nanos += Duration.ofSeconds(seconds).toNanos();
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
  }

  @Test
  void slowWriterIsWaitedFor() {
    var wait = catchUp(1);
    advance(29);
    assertThat(wait).isNotDone();

    arrived = 1;
    advance(0);
    assertThat(wait).isCompleted();
    assertThat(misses).hasValue(0);
  }

  @Test
  void silentWriterDelaysOnlyOnceUntilItAnswersAgain() {
    var wait = catchUp(1);
    advance(30);
    assertThat(wait).isCompleted();
    assertThat(catchUp(2)).isCompleted();
    assertThat(misses).hasValue(2);

    arrived = 1;
    assertThat(catchUp(2)).isNotDone();
  }

  @Test
  void suspectedWriterIsGivenUpUntilItIsTrustedAgain() {
    writerState = NodeState.SUSPECTED;
    var wait = catchUp(1);
    advance(2);
    assertThat(wait).isNotDone();
    advance(1);
    assertThat(wait).isCompleted();
    assertThat(catchUp(1)).isCompleted();

    writerState = NodeState.UP;
    assertThat(catchUp(1)).isNotDone();
  }

  @Test
  void writerThatIsNoMemberIsGivenUpSoonAndRememberedUnlessThereAreTooMany() {
    var first = replica.catchUp(StateToken.of(100, 1));
    var _ = replica.catchUp(StateToken.of(101, 1));
    advance(3);
    assertThat(first).isCompleted();
    assertThat(replica.catchUp(StateToken.of(100, 1))).isCompleted();

    for (long writer = 102; writer < 1_200; writer++) {
      var _ = replica.catchUp(StateToken.of(writer, 1));
    }
    advance(3);

    assertThat(replica.catchUp(StateToken.of(100, 1))).isNotDone();
  }

  @Test
  void closeEndsAllWaits() {
    var wait = catchUp(1);
    replica.close();
    assertThat(catchUp(2)).isCompleted();

    assertThat(wait).isCompleted();
  }

  @Test
  void writesThatAllWorkersHaveAreLeftOut() {
    assertThat(replica.writes()).isEqualTo(StateToken.of(1, 5));
    stable = 5;
    assertThat(replica.writes()).isEqualTo(StateToken.NONE);
  }

  private final class SilentWriter implements ChangeTracker {
    @Override
    public long writer() {
      return 1;
    }

    @Override
    public long lastChange() {
      return 5;
    }

    @Override
    public boolean has(long writer, long number) {
      return number <= arrived;
    }

    @Override
    public CompletionStage<Boolean> catchUp(long writer, long number) {
      return CompletableFuture.completedStage(false);
    }

    @Override
    public CompletableFuture<Void> replicate() {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> whenReplicated() {
      return replicate();
    }

    @Override
    public CompletableFuture<Void> fetchFromOthers(long writer) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public long stable(long writer) {
      return stable;
    }
  }

  private final class Timers implements Scheduler {
    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public long currentTimeMillis() {
      return nanos / 1_000_000;
    }

    @Override
    public Registration after(Duration delay, Runnable action) {
      timers.add(action);
      return () -> timers.remove(action);
    }

    @Override
    public Optional<Duration> clockSkew(Duration limit) {
      return Optional.empty();
    }
  }
}
