package io.cusinart.sharding.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests a leadership transfer to a member that is paused until the leader has gone on. */
final class LateTransferTest {

  private static final int TICK_MILLIS = 20;

  private final List<Host> hosts = LongStream.of(1, 2, 3).mapToObj(Host::new).toList();
  private long nowMillis;

  /** A member without a disk, whose messages wait while it is paused. */
  private final class Host implements RaftHost {
    final Queue<Runnable> mail = new ArrayDeque<>();
    final RaftMember raft;
    boolean paused;

    Host(long id) {
      var members = GroupConfiguration.ofVoters(List.of(1L, 2L, 3L));
      raft = new RaftMember(id, members, this, RaftSettings.DEFAULT, new Random(id), 0);
    }

    @Override
    public void send(long to, RaftMessage message) {
      Host receiver = hosts.get((int) to - 1);
      receiver.mail.add(() -> receiver.raft.receive(message));
    }

    @Override
    public void sync(Runnable then) {
      mail.add(then);
    }

    @Override
    public void saveTerm(long term, long votedFor) {}

    @Override
    public void append(long firstIndex, List<LogEntry> entries) {}

    @Override
    public void truncateFrom(long index) {}

    @Override
    public void truncateThrough(long index) {}

    @Override
    public void apply(long index, LogEntry entry) {}

    @Override
    public @Nullable SnapshotMetadata latestSnapshot() {
      return null;
    }

    @Override
    public void receiveSnapshot(SnapshotMetadata snapshot, long offset, byte[] data) {}

    @Override
    public void restore(SnapshotMetadata snapshot) {}

    @Override
    public void onLeadershipLost() {}
  }

  private void advance(int millis) {
    for (int passed = 0; passed < millis; passed += TICK_MILLIS) {
      nowMillis += TICK_MILLIS;
      for (Host each : hosts.stream().filter(it -> !it.paused).toList()) {
        each.raft.tick(nowMillis);
        while (!each.mail.isEmpty()) {
          each.mail.remove().run();
        }
      }
    }
  }

  @Test
  void groupHasALeaderAgainBeforeAnElectionTimeout() {
    RaftMember leader = hosts.getFirst().raft;
    Host successor = hosts.getLast();
    leader.campaign();
    advance(200);
    long term = leader.term();

    successor.paused = true;
    assertThat(leader.transferLeadership(3)).isTrue();
    assertThat(leader.propose(new byte[] {1})).isPositive();
    advance(600);
    successor.paused = false;
    advance(RaftSettings.DEFAULT.electionMillis() * 2 / 3);

    assertThat(hosts).filteredOn(each -> each.raft.isLeader()).hasSize(1);
    assertThat(leader.term()).isGreaterThan(term);
  }
}
