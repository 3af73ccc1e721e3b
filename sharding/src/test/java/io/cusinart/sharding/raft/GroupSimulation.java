package io.cusinart.sharding.raft;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A group in one thread with a random schedule: messages are late, lost, doubled and overtaken;
 * members crash with a part of what they last wrote, halt, lose their log or their disk, join and
 * leave. The {@link Invariants} are checked after each step. The same seed gives the same run. Not
 * thread-safe.
 */
public final class GroupSimulation {

  private record Mail(long from, long to, RaftMessage message) {}

  private static final int CALM_ROUNDS = 3_000;

  final Random random;
  final RaftSettings settings;
  final Invariants invariants = new Invariants();
  final int snapshotInterval;
  final int retainedEntries;
  final int chunkBytes;
  long now = 1_000;
  int installedSnapshots;

  private final GroupConfiguration initial;
  private final SimulatedMember[] members;
  private final boolean membershipChanges;
  private final int maxStepMillis;

  /** Disturbances among a thousand steps. */
  private final int disturbances;

  private final List<Mail> network = new ArrayList<>();

  /** Copies of messages that arrive when nobody expects them any longer. */
  private final List<Mail> late = new ArrayList<>();

  /** The members that the others cannot reach, while they can reach each other. */
  private final Set<Long> separated = new HashSet<>();

  private int commands;
  private int reads;
  private int changes;
  private int crashes;
  private long nextId;

  private GroupSimulation(long seed, int size, boolean membershipChanges) {
    this.random = new Random(seed);
    this.membershipChanges = membershipChanges;
    int electionMillis = List.of(100, 200, 500).get(random.nextInt(3));
    this.settings =
        new RaftSettings(
            electionMillis / 5,
            electionMillis,
            1 + random.nextInt(4),
            List.of(1, 70, 200).get(random.nextInt(3)));
    this.snapshotInterval = List.of(3, 10, 50).get(random.nextInt(3));
    this.retainedEntries = random.nextInt(10);
    this.maxStepMillis = List.of(20, 40, 80).get(random.nextInt(3));
    this.disturbances = List.of(2, 10, 40).get(random.nextInt(3));
    this.chunkBytes = 20 + random.nextInt(500);
    var voters = new ArrayList<Long>();
    for (nextId = 1; nextId <= size; nextId++) {
      voters.add(nextId);
    }
    this.initial = GroupConfiguration.ofVoters(voters);
    this.members = new SimulatedMember[size];
    for (int i = 0; i < size; i++) {
      members[i] = new SimulatedMember(i + 1L, initial, new SimulatedDisk(), this);
    }
  }

  /**
   * Runs one schedule.
   *
   * @return a line with what happened
   * @throws AssertionError if an invariant is violated, or the group does not recover
   */
  public static String run(long seed, int size, boolean membershipChanges, int steps) {
    var simulation = new GroupSimulation(seed, size, membershipChanges);
    for (int i = 0; i < 60; i++) {
      simulation.runWithoutFaults(); // Most groups have a leader then.
    }
    for (int i = 0; i < steps; i++) {
      simulation.step();
      for (SimulatedMember each : simulation.members) {
        simulation.invariants.checkLeader(each.raft, each.id);
      }
    }
    simulation.recover();
    return simulation.summary();
  }

  private String describe() {
    var text = new StringBuilder();
    for (SimulatedMember each : members) {
      text.append(
          "\n  %d: term %d, leader %d, log to %d, committed %d, %s"
              .formatted(
                  each.id,
                  each.raft.term(),
                  each.raft.leaderId(),
                  each.raft.lastIndex(),
                  each.raft.commitIndex(),
                  each.raft.configuration()));
    }
    return text.toString();
  }

  private String summary() {
    return "%d acknowledged, %d reads, %d crashes, %d changes, %d snapshots installed, %d terms led"
        .formatted(
            invariants.acknowledgedCommands(),
            reads,
            crashes,
            changes,
            installedSnapshots,
            invariants.ledTerms());
  }

  void send(long from, long to, RaftMessage message) {
    network.add(new Mail(from, to, message));
  }

  private void step() {
    int kind = random.nextInt(1_000);
    SimulatedMember member = members[random.nextInt(members.length)];
    if (kind < disturbances) {
      disturb(member, random.nextInt(20));
    } else if (kind < 550) {
      deliverMail();
    } else if (kind < 900) {
      if (kind >= 870) {
        passTime(random.nextInt(maxStepMillis));
      } else {
        work(kind);
      }
    } else if (kind < 990) {
      if (member.runs()) {
        request(member, kind < 955);
      }
    } else {
      loseMail();
    }
  }

  private void deliverMail() {
    if (network.isEmpty()) {
      return;
    }
    int next = random.nextInt(4) > 0 ? 0 : random.nextInt(network.size());
    Mail mail = random.nextInt(20) > 0 ? network.remove(next) : network.get(next);
    deliver(mail);
    if (random.nextInt(8) == 0) {
      late.add(mail);
    }
    if (!late.isEmpty() && random.nextInt(10) == 0) {
      deliver(late.remove(random.nextInt(late.size())));
    }
  }

  private void deliver(Mail mail) {
    if (separated.contains(mail.from) != separated.contains(mail.to)) {
      return;
    }
    for (SimulatedMember each : members) {
      if (each.id == mail.to && !each.crashed) {
        each.mail.add(mail.message);
      }
    }
  }

  private void work(int kind) {
    if (kind < 780) {
      chooseFrom(SimulatedMember::hasMail).ifPresent(each -> each.readMail(1 + random.nextInt(4)));
    } else if (kind < 860) {
      chooseFrom(SimulatedMember::hasSyncs).ifPresent(each -> each.flush(1 + random.nextInt(3)));
    } else {
      chooseFrom(SimulatedMember::runs).ifPresent(SimulatedMember::finishFiles);
    }
  }

  private Optional<SimulatedMember> chooseFrom(Predicate<SimulatedMember> condition) {
    List<SimulatedMember> able =
        Stream.of(members).filter(SimulatedMember::runs).filter(condition).toList();
    return able.isEmpty() ? Optional.empty() : Optional.of(able.get(random.nextInt(able.size())));
  }

  private void passTime(int millis) {
    now += millis;
    for (SimulatedMember each : members) {
      if (each.runs()) {
        each.raft.tick(now);
      }
    }
  }

  private void request(SimulatedMember member, boolean command) {
    if (command) {
      for (int i = random.nextInt(4); i >= 0; i--) {
        member.propose("w" + commands++);
      }
      return;
    }
    long newestBefore = invariants.newestAcknowledged();
    member.raft.read(index -> {
      if (index != RaftMember.REFUSED) {
        reads++;
        invariants.onRead(newestBefore, index);
      }
    });
  }

  private void loseMail() {
    if (network.isEmpty()) {
      return;
    }
    if (random.nextInt(5) > 0) {
      var _ = network.remove(random.nextInt(network.size()));
    } else {
      long cutOff = members[random.nextInt(members.length)].id;
      network.removeIf(mail -> mail.from == cutOff || mail.to == cutOff);
    }
  }

  private void disturb(SimulatedMember member, int kind) {
    if (kind < 4) {
      member.halted = !member.crashed && !member.halted && random.nextInt(3) == 0;
    } else if (kind < 7) {
      crash(member);
      if (random.nextBoolean()) {
        restart(member);
      }
    } else if (kind < 12) {
      restart(member);
    } else if (kind == 12) {
      separated.clear();
    } else if (kind == 13) {
      separated.add(member.id);
    } else if (kind >= 17 && membershipChanges) {
      chooseFrom(each -> each.raft.isLeader()).ifPresent(each -> changeMembers(each.raft));
    } else if (!member.runs()) {
      return;
    } else if (kind < 15) {
      var _ = member.raft.transferLeadership(members[random.nextInt(members.length)].id);
    } else {
      member.raft.onReconnected(members[random.nextInt(members.length)].id);
    }
  }

  private void crash(SimulatedMember member) {
    if (member.crashed) {
      return;
    }
    member.crashed = true;
    crashes++;
    if (random.nextBoolean()) {
      for (SimulatedMember each : members) {
        if (each.runs()) {
          each.raft.onMemberDied(member.id, random.nextBoolean());
        }
      }
    }
  }

  private void restart(SimulatedMember member) {
    if (!member.crashed) {
      return;
    }
    boolean votes =
        Stream.of(members).anyMatch(each -> each.raft.configuration().isVoter(member.id));
    int slot = List.of(members).indexOf(member);
    members[slot] =
        membershipChanges && !votes && random.nextBoolean()
            ? new SimulatedMember(nextId++, GroupConfiguration.EMPTY, new SimulatedDisk(), this)
            : new SimulatedMember(
                member.id,
                member.id <= members.length ? initial : GroupConfiguration.EMPTY,
                diskAfterCrash(member),
                this);
  }

  /** Damages the log of the first member now and then; the others remain a majority. */
  private SimulatedDisk diskAfterCrash(SimulatedMember member) {
    return !membershipChanges && member.id == 1 && random.nextInt(3) == 0
        ? member.disk.afterDamage(member.raft.lastPosition())
        : member.disk.afterCrash(random);
  }

  /** Adds a member as a learner, gives it a vote, takes it away, or removes a lost disk. */
  private void changeMembers(RaftMember leader) {
    GroupConfiguration now = leader.configuration();
    long id = members[random.nextInt(members.length)].id;
    long lost = lostMember(now);
    GroupConfiguration next;
    if (lost != RaftMember.NOBODY) {
      next = now.without(lost);
    } else if (now.isVoter(id)) {
      next = now.voters().size() > 2 ? now.withLearner(id) : now;
    } else {
      next = now.learners().contains(id) ? now.withVoter(id) : now.withLearner(id);
    }
    if (!next.equals(now) && leader.changeConfiguration(next) != RaftMember.REFUSED) {
      changes++;
    }
  }

  private long lostMember(GroupConfiguration configuration) {
    return configuration.members().stream()
        .filter(id -> Stream.of(members).noneMatch(each -> each.id == id))
        .findFirst()
        .orElse(RaftMember.NOBODY);
  }

  /** Ends all faults: the group must accept a command and bring it to all members. */
  private void recover() {
    separated.clear();
    for (SimulatedMember each : members) {
      each.halted = false;
      restart(each);
    }
    for (int round = 0; round < CALM_ROUNDS; round++) {
      runWithoutFaults();
      if (round >= 500 && round % 20 == 0 && completeGroup() && hasConverged()) {
        invariants.checkFinalState(members[0].state);
        return;
      }
    }
    throw new AssertionError(
        "liveness: no agreement after a minute without faults; " + summary() + describe());
  }

  private void runWithoutFaults() {
    passTime(settings.electionMillis() / 25);
    for (SimulatedMember each : members) {
      each.readMail(1_000);
      each.flush(1_000);
      each.finishFiles();
      invariants.checkLeader(each.raft, each.id);
    }
    var all = List.copyOf(network);
    network.clear();
    all.forEach(this::deliver);
  }

  /** Lets the leader add all members and write a last command. Returns whether it has. */
  private boolean completeGroup() {
    for (SimulatedMember each : members) {
      if (each.raft.isLeader()) {
        GroupConfiguration now = each.raft.configuration();
        long lost = lostMember(now);
        if (lost != RaftMember.NOBODY) {
          var _ = each.raft.changeConfiguration(now.without(lost));
          return false;
        }
        for (SimulatedMember other : members) {
          if (!now.members().contains(other.id)) {
            var _ = each.raft.changeConfiguration(now.withLearner(other.id));
            return false;
          }
        }
        if (!isComplete(each.state)) {
          each.propose("end" + commands++);
          return false;
        }
      }
    }
    return true;
  }

  private static boolean isComplete(List<String> state) {
    return !state.isEmpty() && state.getLast().startsWith("end");
  }

  private boolean hasConverged() {
    for (SimulatedMember each : members) {
      if (!isComplete(each.state) || !each.state.equals(members[0].state)) {
        return false;
      }
    }
    return true;
  }
}
