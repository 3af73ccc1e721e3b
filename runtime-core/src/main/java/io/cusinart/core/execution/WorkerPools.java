package io.cusinart.core.execution;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.core.health.HealthRules.Utilization;
import io.cusinart.core.health.MetricsCollector;
import io.cusinart.core.health.WorkerPoolLoad;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplySender;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.StatelessComputations;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.settings.ExecutionSettings;
import io.cusinart.core.submission.task.AdaptiveSweep;
import io.cusinart.core.support.retries.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The worker pools of a node: the cpu pool, with one platform thread for each processor, and the
 * blocking pool of virtual threads. Thread-safe.
 *
 * <p>Each pool has a queue that is limited by the number of tasks and by their predicted run time.
 * A task that does not fit is rejected immediately, with a hint when to try again. A task that
 * would wait until its deadline is rejected too. A task that declares memory stays in the queue
 * until the {@link MemoryGate} of both pools has reserved it. After a close, new tasks are
 * rejected, and waiting and running ones are cancelled.
 */
public final class WorkerPools implements AutoCloseable, RequestHandler {

  private static final Logger LOG = LoggerFactory.getLogger(WorkerPools.class);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /** The services of a node that its worker pools use. */
  public record NodeContext(
      NodeId node,
      long incarnation,
      UserObjectCodec codec,
      Supplier<ExecutionEngine> engine,
      Function<Class<?>, Object> services,
      Supplier<TaskScopes> scopes) {

    /** Creates the context of a node without services. */
    public NodeContext(
        NodeId node, long incarnation, UserObjectCodec codec, Supplier<ExecutionEngine> engine) {
      this(
          node,
          incarnation,
          codec,
          engine,
          TaskServices.onlyEngine(engine).byType(),
          () -> TaskScopes.NONE);
    }
  }

  private volatile ExecutionSettings settings;
  private final MetricsCollector metrics;
  private final AttemptContext context;
  private final MemoryGate memory;
  private final BodyMonitor monitor;
  private final WorkerPool cpu;
  private final WorkerPool blocking;
  private final Map<AttemptKey, TaskAttempt> attempts = new ConcurrentHashMap<>();
  private final TaskAttempt.EndListener endListener = this::onEnd;
  private final AdaptiveSweep sweeping = new AdaptiveSweep();
  private final DepartedSubmitters departed = new DepartedSubmitters();
  private final RejectionReplies rejections;
  private final SubmitterBacklogs backlogs;
  private final long createdNanos = System.nanoTime();
  private final ExecutorMetrics executorMetrics;
  private volatile boolean draining;
  private volatile boolean refusing;
  private volatile BooleanSupplier repliesDelivered = () -> true;
  private final ExecutionStatistics statistics = new ExecutionStatistics();
  private volatile boolean lacksDescriptors;

  /** Creates the worker pools of a node. */
  public WorkerPools(NodeContext nodeContext, ExecutionSettings settings) {
    this(nodeContext, settings, Metrics.NONE);
  }

  /** Creates worker pools that report to this registry. */
  public WorkerPools(NodeContext nodeContext, ExecutionSettings settings, Metrics registry) {
    NodeId node = nodeContext.node();
    this.settings = settings;
    this.metrics =
        new MetricsCollector(
            nodeContext.incarnation(), () -> this.settings.effectiveCpuThreads(), this::load);
    this.context =
        new AttemptContext(
            node,
            nodeContext.codec(),
            new StatelessComputations(nodeContext.codec()),
            new TaskServices(nodeContext.engine(), nodeContext.services(), nodeContext.scopes()),
            new LoadSampler(metrics::read, System::nanoTime),
            System::nanoTime,
            AttemptClock.threadCpuClock(),
            HeapWatch.ofThisJvm());
    this.rejections = new RejectionReplies(node, () -> this.settings, statistics::serviceNanos);
    this.memory = new MemoryGate("cusinart-memory-" + node, new GatedPools());
    var threads = new PoolThreads(node);
    this.monitor = new BodyMonitor(threads, nodeContext.scopes());
    this.cpu = createPool(WorkerPool.Size.ofCpuPool(settings), threads::newCpuThread);
    this.blocking =
        createPool(WorkerPool.Size.ofBlockingPool(settings), threads::newBlockingThread);
    this.backlogs = new SubmitterBacklogs(cpu, blocking);
    this.executorMetrics = new ExecutorMetrics(registry, cpu, blocking);
  }

  /** Changes sizes and limits. Waiting and running tasks stay. */
  public void adapt(ExecutionSettings next) {
    settings = next;
    cpu.adapt(WorkerPool.Size.ofCpuPool(next), next.lanes());
    blocking.adapt(WorkerPool.Size.ofBlockingPool(next), next.lanes());
  }

  private WorkerPool createPool(WorkerPool.Size size, ThreadFactory factory) {
    return new WorkerPool(size, settings.lanes(), factory, memory, this::removeAttempt);
  }

  /** Forgets an attempt once its last reply was sent, which {@code Missing} must not overtake. */
  private void removeAttempt(TaskAttempt attempt) {
    attempt.replies.afterAll(() -> attempts.remove(attempt.task().key(), attempt));
    monitor.onAnswered(attempt);
  }

  /**
   * Carries out a request of a submitter. Rejections and {@code Missing} are sent on the calling
   * thread.
   */
  @Override
  public void handleRequest(Request request, ReplySender replies) {
    switch (request) {
      case Request.RunTask task -> {
        ReplySender observed = executorMetrics.observe(replies);
        offer(task, observed).ifPresent(observed::tell);
      }
      case Request.Cancel(AttemptKey key) -> {
        if (!cancel(key)) {
          replies.tell(new Reply.Missing(key));
        }
      }
      case Request.Recall(AttemptKey key) -> recall(key);
      case Request.Locate asked ->
          AttemptLocator.locate(attempts.get(asked.key()), asked.timedOut());
      case Request.Backlog backlog -> backlogs.renew(backlog, replies, System.nanoTime());
      case Request.StatusQuery(List<AttemptKey> keys) ->
          keys.stream()
              .filter(key -> !hasAttempt(key))
              .forEach(key -> replies.tell(new Reply.Missing(key)));
    }
  }

  /** Admits a task, or returns the rejection to send. */
  Optional<Reply.Refused> offer(Request.RunTask task, ReplySender replies) {
    if (draining || (refusing && !task.callsActor())) {
      return Optional.of(refusing ? rejections.restarting(task) : rejections.closing(task));
    }
    long submitter = task.key().task().submitter();
    if (departed.contains(submitter)) {
      // The submitter has left the cluster while the task was being sent.
      return Optional.of(RejectionReplies.submitterGone(task));
    }
    if (lacksDescriptors) {
      return Optional.of(rejections.noDescriptors(task));
    }
    var attempt = new TaskAttempt(task, replies, context, endListener);
    attempts.put(task.key(), attempt);
    sweeping.requestFrequentSweeps();
    statistics.addBacklog(task);
    WorkerPool pool = poolOf(task);
    PoolAdmission.Result result = pool.offer(attempt);
    if (result == PoolAdmission.Result.ADMITTED) {
      // When a submitter leaves, it is recorded as departed, and then its attempts are cancelled.
      // If that happened just before this attempt was added, the attempt must be cancelled here.
      if (departed.contains(submitter)) {
        cancel(attempt);
      }
      return Optional.empty();
    }
    attempts.remove(task.key());
    statistics.removeBacklog(task);
    return Optional.of(rejections.notAdmitted(attempt, pool, result));
  }

  /** Tests if no task waits or runs here, apart from the one whose reply is being sent. */
  @Override
  public boolean quiet() {
    return attempts.size() <= 1;
  }

  /** Tests if the attempt waits or runs here, or has ended and its last reply is not sent yet. */
  boolean hasAttempt(AttemptKey key) {
    return attempts.containsKey(key);
  }

  /** Cancels an attempt. Returns false if it is not here. */
  boolean cancel(AttemptKey key) {
    TaskAttempt attempt = attempts.get(key);
    if (attempt != null) {
      cancel(attempt);
    }
    return attempt != null;
  }

  private void cancel(TaskAttempt attempt) {
    if (attempt.cancel()) {
      removeUnstarted(attempt);
    }
  }

  /**
   * Removes an attempt that has ended in the queue, where it would occupy a place and memory until
   * a thread reached it. If a thread has just taken it, that thread releases its memory once more.
   */
  private void removeUnstarted(TaskAttempt attempt) {
    poolOf(attempt.task()).remove(attempt);
    memory.release(attempt);
    removeAttempt(attempt);
  }

  private void recall(AttemptKey key) {
    TaskAttempt attempt = attempts.get(key);
    if (attempt != null && attempt.recall()) {
      removeUnstarted(attempt);
    }
  }

  private final class GatedPools implements MemoryGate.Pools {
    @Override
    public Collection<TaskAttempt> attempts() {
      return attempts.values();
    }

    @Override
    public long endedTasks() {
      return statistics.completed();
    }

    @Override
    public void resume(TaskAttempt attempt) {
      poolOf(attempt.task()).resume(attempt);
    }

    @Override
    public void reject(TaskAttempt attempt, long freeBytes, long maxBytes) {
      if (attempt.endIfQueued(rejections.tooLittleMemory(attempt.task(), freeBytes, maxBytes))) {
        removeUnstarted(attempt);
      }
    }
  }

  private WorkerPool poolOf(Request.RunTask task) {
    return task.blocking() ? blocking : cpu;
  }

  /** Returns the schedule of sweeps, which are needed while tasks wait or run. */
  AdaptiveSweep sweeping() {
    return sweeping;
  }

  /** Tests if no task waits or runs here. */
  boolean isIdle() {
    return attempts.isEmpty() && cpu.counts().isIdle() && blocking.counts().isIdle();
  }

  /** Sets the function that returns the heap that shared results take. It must not block. */
  public void measureResultsWith(LongSupplier bytes) {
    context.heap().measureResultsWith(bytes);
  }

  /**
   * Ends tasks that do not end by themselves. Must be called every 100 ms while tasks wait or run.
   */
  void sweep(long nowNanos) {
    context.heap().sweep(attempts.values(), nowNanos);
    cancelOverdue(nowNanos);
    returnUnstarted(cpu.sweep(monitor.sweep(cpu, nowNanos), nowNanos));
    returnUnstarted(blocking.sweep(null, nowNanos));
    memory.reviewSoon();
    backlogs.sweep(attempts.values(), nowNanos);
    metrics.keepCpuLoadRecent();
    CarrierThreads.ofThisJvm().check(nowNanos);
  }

  /** Cancels the attempts that have passed their deadline, in case their submitter is gone. */
  void cancelOverdue(long nowNanos) {
    for (TaskAttempt attempt : attempts.values()) {
      if (attempt.isOverdue(nowNanos)) {
        AttemptLocator.locate(attempt, true);
        cancel(attempt);
      }
    }
  }

  /** Returns the metrics of these pools and of their JVM. */
  public MetricsCollector metrics() {
    return metrics;
  }

  /**
   * Cancels the attempts of all submitters that have left the cluster. A submitter that is merely
   * silent may come back and keeps its attempts.
   */
  void nodesChanged(List<NodeInfo> nodes) {
    for (long submitter : departed.update(nodes)) {
      int cancelled = cancelAllOf(submitter);
      if (cancelled > 0) {
        LOG.info(
            "Submitter [{}] has left the cluster; [{}] of its tasks were cancelled",
            Long.toHexString(submitter),
            cancelled);
      }
    }
  }

  private int cancelAllOf(long submitter) {
    List<TaskAttempt> ofSubmitter =
        attempts.values().stream()
            .filter(attempt -> attempt.id().submitter() == submitter)
            .toList();
    // Waiting attempts must be cancelled first. Otherwise the thread of a running one would start
    // them when its body ends.
    ofSubmitter.stream().filter(attempt -> !attempt.hasStarted()).forEach(this::cancel);
    ofSubmitter.forEach(this::cancel);
    return ofSubmitter.size();
  }

  /**
   * Fails the attempts whose bodies have called {@code System.exit}. These bodies never return, and
   * must not be retried, because they would end the next node too. Must be called while the JVM
   * shuts down.
   */
  public List<SystemExitCall> failExitingAttempts() {
    var calls = new ArrayList<SystemExitCall>();
    for (TaskAttempt attempt : attempts.values()) {
      attempt
          .failIfExiting()
          .ifPresent(call -> {
            removeAttempt(attempt);
            calls.add(call);
          });
    }
    SystemExitCall.reportTo(attempts.values());
    return calls;
  }

  /** Returns how many attempts wait or run here. A batch counts as one. */
  public int attemptCount() {
    return attempts.size();
  }

  /** Returns how many attempts have started and are not cancelled, apart from calls of actors. */
  public int countRunningTasks() {
    Stream<TaskAttempt> tasks = attempts.values().stream().filter(a -> !a.task().callsActor());
    return (int) tasks.filter(a -> a.hasStarted() && !a.cancelled()).count();
  }

  /** Returns summaries of the oldest attempts that wait or run here, at most this many. */
  public List<RunningTaskSummary> summarizeOldest(int limit) {
    long now = System.nanoTime();
    return attempts.values().stream()
        .map(attempt -> attempt.summarize(now))
        .sorted(Comparator.comparingLong(RunningTaskSummary::ageMillis).reversed())
        .limit(limit)
        .toList();
  }

  /** Returns the attempts that wait or run here. */
  public List<RunningAttempt> attempts() {
    return attempts.values().stream().map(RunningAttempt::new).toList();
  }

  /** Returns the attempts that ignore their cancellation, also after the pools were closed. */
  public List<RunningAttempt> stuckAttempts() {
    return Stream.concat(cpu.stuckAttempts().stream(), blocking.stuckAttempts().stream())
        .map(RunningAttempt::new)
        .toList();
  }

  /** Tests if such attempts keep other tasks from starting, by their number or their memory. */
  public boolean isBlockedByStuckTasks() {
    return usage().stuck() || memory.isBlockedByStuckTasks();
  }

  /** Returns how close each pool is to its limits, beyond which it rejects tasks. */
  public List<Utilization> utilization() {
    return ExecutionStatistics.utilization(settings, cpu, blocking);
  }

  /** Returns the usage of the cpu pool since its creation. */
  public PoolUsage usage() {
    int threads = settings.effectiveCpuThreads();
    return new PoolUsage(
        threads,
        System.nanoTime() - createdNanos,
        cpu.busyNanos(),
        cpu.backlog().toNanos() * threads + backlogs.totalNanos(),
        cpu.counts().isAtStuckLimit() || blocking.counts().isAtStuckLimit(),
        blocking.counts().running());
  }

  /** Returns how many bodies of the cpu pool run for longer than a drain would wait. */
  public int countLongTasks() {
    return cpu.countLongerThan(settings.drainTimeout());
  }

  /** Returns the current load of the pools. */
  public WorkerPoolLoad load() {
    return statistics.load(cpu.counts(), blocking.counts());
  }

  /** Refuses new tasks as a drain does, or accepts them again. Waiting and running ones stay. */
  public void setRefusing(boolean newRefusing) {
    refusing = newRefusing;
  }

  /** Tests if a drain has begun. */
  public boolean isDraining() {
    return draining;
  }

  /** Makes a drain also wait for the delivery of the replies, which would end with this node. */
  void drainUntil(BooleanSupplier delivered) {
    repliesDelivered = delivered;
  }

  /**
   * Rejects new tasks, returns waiting ones to their submitters, and waits for running ones, but
   * not longer than the timeout. Blocks. An interrupt ends the wait, and the interrupt status is
   * preserved.
   */
  public void drain(Duration timeout) {
    draining = true;
    returnQueued();
    Polling.await(
        timeout, POLL_INTERVAL, () -> attempts.isEmpty() && repliesDelivered.getAsBoolean());
  }

  /** Begins or ends to reject tasks for lack of file descriptors. Queued ones are returned. */
  public void setLacksDescriptors(boolean lacks) {
    lacksDescriptors = lacks;
    if (lacks) {
      returnQueued();
    }
  }

  private void returnQueued() {
    returnUnstarted(cpu.drain());
    returnUnstarted(blocking.drain());
  }

  private void returnUnstarted(List<TaskAttempt> waiting) {
    for (TaskAttempt attempt : waiting) {
      attempt.cancel();
      memory.release(attempt);
      removeAttempt(attempt);
    }
  }

  @Override
  public void close() {
    cpu.close();
    blocking.close();
    // Waiting attempts must be returned first. Otherwise the threads of running ones would start
    // them.
    returnQueued();
    attempts.values().forEach(TaskAttempt::cancel);
    memory.close();
  }

  private void onEnd(Request.RunTask task, long ranNanos) {
    statistics.removeBacklog(task);
    if (ranNanos > 0) {
      poolOf(task).recordRun(task, ranNanos);
      // The elements that were recalled from a batch count where they run.
      TaskAttempt batch = task.count() > 1 ? attempts.get(task.key()) : null;
      statistics.recordRun(batch == null ? task.count() : batch.cursor().started(), ranNanos);
    }
  }
}
