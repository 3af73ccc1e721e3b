package io.cusinart.sharding.internal.directory;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.services.Storage;
import io.cusinart.sharding.internal.storage.StoredRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A feature gate for rolling upgrades: tracks the highest version of a service's commands that all
 * members understand. This common version is stored and spreads with the members' reports, so it
 * holds while members are down. Members with a lower version are no longer admitted. Thread-safe.
 */
public final class VersionGate {

  private static final Logger LOG = LoggerFactory.getLogger(VersionGate.class);
  private static final RecordCodec<Versions> CODEC = RecordCodec.of(Versions.class);
  private static final int MAX_WAITING = 100_000;

  /** Time for which a starting node waits for missing members before it assumes they are old. */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(2);

  /**
   * The versions that a node reports and stores.
   *
   * @param own the highest version that the node understands
   * @param common the highest version that it knows all members to understand
   */
  record Versions(int own, int common) {}

  private record Question(int version, long deadlineNanos, CompletableFuture<Boolean> answer) {}

  private final String name;
  private final Scheduler scheduler;
  private final Duration timeout;
  private final int own;
  private final StoredRecord<Versions> stored;
  private final Map<Long, Integer> reported = new HashMap<>();
  private final Queue<Question> waiting = new ArrayDeque<>();
  private long graceStartNanos;
  private volatile int common;
  private volatile boolean known;

  /** Reads the stored common version. Blocks. */
  public VersionGate(String name, Storage logs, Scheduler scheduler, Duration timeout, int own) {
    this.name = name;
    this.scheduler = scheduler;
    this.timeout = timeout;
    this.own = own;
    this.stored = new StoredRecord<>(logs.log("version"), CODEC);
    this.common = stored.read().map(Versions::common).orElse(0);
    this.graceStartNanos = scheduler.nanoTime();
  }

  public int common() {
    return common;
  }

  Versions report() {
    return new Versions(own, common);
  }

  /** Checks a version against the common one, as soon as that is known. */
  public CompletionStage<Boolean> supports(int version) {
    return known || version <= common
        ? CompletableFuture.completedStage(version <= common)
        : enqueue(version);
  }

  private synchronized CompletionStage<Boolean> enqueue(int version) {
    long deadline = scheduler.nanoTime() + timeout.toNanos();
    var question = new Question(version, deadline, new CompletableFuture<>());
    if (known || waiting.size() >= MAX_WAITING) {
      answer(question);
    } else {
      waiting.add(question);
    }
    return question.answer;
  }

  /**
   * Records the report of a member. Returns false if the member is too old to hold replicas.
   *
   * @param versions null if the member reports none, which means version 0
   */
  synchronized boolean admit(long member, String node, @Nullable Versions versions) {
    Versions theirs = versions == null ? new Versions(0, 0) : versions;
    Integer before = reported.put(member, theirs.own);
    setCommon(Math.max(common, theirs.common));
    if (theirs.own < common && !Objects.equals(before, theirs.own)) {
      LOG.warn(
          "Node [{}] has version [{}] of [{}], but the shards use version [{}]; upgrade it, or it holds no replicas",
          node,
          theirs.own,
          name,
          common);
    }
    return theirs.own >= common;
  }

  /**
   * Raises the common version if possible, and answers waiting callers. Called periodically.
   *
   * @param present the other workers that are admitted
   */
  public void update(long self, PartitionTable table, Set<Long> present) {
    long now = scheduler.nanoTime();
    raise(self, table, present, now);
    takeAnswerable(now).forEach(this::answer);
  }

  private synchronized void raise(long self, PartitionTable table, Set<Long> present, long now) {
    if (table.rows().isEmpty()) {
      graceStartNanos = now;
      return;
    }
    var others = new HashSet<>(present);
    table.rows().forEach(row -> others.addAll(row.members().members()));
    others.remove(self);
    setCommon(
        Math.max(
            common,
            others.stream()
                .mapToInt(each -> reported.getOrDefault(each, 0))
                .reduce(own, Math::min)));
    if (common >= own
        || reported.keySet().containsAll(others)
        || now - graceStartNanos > GRACE_PERIOD.toNanos()) {
      known = true;
    }
  }

  private synchronized List<Question> takeAnswerable(long now) {
    var taken = new ArrayList<Question>();
    while (!waiting.isEmpty() && (known || now - waiting.element().deadlineNanos >= 0)) {
      taken.add(waiting.remove());
    }
    return taken;
  }

  private void answer(Question question) {
    if (known) {
      question.answer.complete(question.version <= common);
    } else {
      question.answer.completeExceptionally(
          new RuntimeFailure.Unavailable(
              "the shards of [%s] have not started; see `cusinart status`".formatted(name),
              Duration.ofSeconds(1)));
    }
  }

  private void setCommon(int version) {
    if (version != common) {
      stored.write(new Versions(own, version));
      stored.sync(_ -> {});
      common = version;
    }
  }

  /** Forgets the common version, because this node adopts other shards. */
  synchronized void reset() {
    setCommon(0);
    known = false;
    graceStartNanos = scheduler.nanoTime();
  }

  /** Releases the log, and answers waiting callers with the version known so far. */
  public void close() {
    known = true;
    takeAnswerable(0).forEach(this::answer);
    stored.close();
  }
}
