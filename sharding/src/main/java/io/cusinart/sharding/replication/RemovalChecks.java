package io.cusinart.sharding.replication;

import io.cusinart.core.services.Scheduler;
import io.cusinart.sharding.internal.client.ReplicaReads;
import io.cusinart.sharding.internal.files.ReplicatedFiles;
import io.cusinart.sharding.internal.protocol.FileCheck;
import io.cusinart.sharding.internal.protocol.ReadRequest;
import io.cusinart.sharding.internal.replica.LocalReplicas;
import io.cusinart.sharding.internal.replica.ShardReplica;
import io.cusinart.sharding.raft.GroupConfiguration;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Polls the members of shards for what a {@link RemovalCheck} needs. They go on checking their
 * files for as long as they are asked. Thread-safe; never blocks.
 */
final class RemovalChecks {

  private static final long POLL_INTERVAL_NANOS = Duration.ofMillis(300).toNanos();

  /** Shorter than the time after which a member drops its check. */
  private static final long MAX_AGE_NANOS = Duration.ofSeconds(5).toNanos();

  private record Question(long member, ReadRequest.Check check) {}

  private record Answer(FileCheck check, long receivedNanos) {}

  private final ReplicaReads reads;
  private final LocalReplicas replicas;
  private final ShardAssignment assignment;
  private final Scheduler scheduler;
  private final Runnable onChange;
  private final Map<Question, Answer> answers = new ConcurrentHashMap<>();
  private final Map<Question, Long> askedNanos = new ConcurrentHashMap<>();

  /**
   * Creates the poller.
   *
   * @param onChange called when a member has ended its check
   */
  RemovalChecks(
      ReplicaReads reads,
      LocalReplicas replicas,
      ShardAssignment assignment,
      Scheduler scheduler,
      Runnable onChange) {
    this.reads = reads;
    this.replicas = replicas;
    this.assignment = assignment;
    this.scheduler = scheduler;
    this.onChange = onChange;
  }

  /** Returns true if this node has a replica of a shard, and that keeps its state in files. */
  boolean isNeededFor(int shard) {
    ShardReplica replica = replicas.get(shard);
    return replica != null && replica.files() instanceof ReplicatedFiles;
  }

  /** Starts or continues the check that precedes the removal of a voter. Call it every second. */
  RemovalCheck poll(int shard, GroupConfiguration group, long leaving) {
    long now = scheduler.nanoTime();
    answers.values().removeIf(each -> now - each.receivedNanos() > MAX_AGE_NANOS);
    askedNanos.values().removeIf(each -> now - each > POLL_INTERVAL_NANOS);
    var check = new ReadRequest.Check(shard, leaving);
    var staying = new TreeMap<Long, Optional<FileCheck>>();
    group.without(leaving).voters().stream()
        .filter(assignment.serving()::contains)
        .forEach(each -> staying.put(each, ask(new Question(each, check), now)));
    return RemovalCheck.of(staying);
  }

  /** Returns the latest answer, and asks again if that is due. */
  private Optional<FileCheck> ask(Question question, long now) {
    if (askedNanos.putIfAbsent(question, now) == null) {
      var _ =
          reads
              .check(question.member(), question.check())
              .thenAccept(check -> onAnswer(question, check));
    }
    return Optional.ofNullable(answers.get(question)).map(Answer::check);
  }

  private void onAnswer(Question question, FileCheck check) {
    Answer before = answers.put(question, new Answer(check, scheduler.nanoTime()));
    if (check.unchecked() == 0 && (before == null || before.check().unchecked() > 0)) {
      onChange.run();
    }
  }
}
