package io.cusinart.core.submission.scheduling;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The flow-control windows of one submitter, which limit its tasks on each worker. Thread-safe.
 * Threads that test and reserve concurrently may exceed a window by one task each.
 *
 * <p>A window is as large as the worker's pool has threads. A task takes one thread of the window,
 * unless it is measured to be shorter than the <i>horizon</i> of ten round trips: then it takes
 * that fraction of a thread. Long tasks therefore do not queue on a worker, and short ones queue
 * just enough to keep it busy while replies and requests are in transit. A task also takes the
 * fraction of 2 MiB that its results are expected to fill, or of 500 ms for which it occupies the
 * link, if that is more.
 */
public final class WorkerWindows {
  private static final long THREAD = 1_024;
  private static final long RESULT_BYTES_PER_THREAD = 2L << 20;
  private static final int ROUND_TRIPS_PER_HORIZON = 10;
  private static final long MIN_HORIZON_NANOS = 20_000_000;
  private static final long MAX_HORIZON_NANOS = 500_000_000;
  private static final long LINK_HALF_LIFE_NANOS = 30_000_000_000L;
  private static final long BUSY = Long.MIN_VALUE;

  /**
   * The tasks that share a window. Each depth of nesting has its own, so that a parent never waits
   * for a child that its own reservation holds back.
   *
   * @param blocking whether the tasks run in the blocking pool
   * @param depth 0 for the tasks of a program, otherwise one more than the depth of the parent
   * @param isolated whether a worker gets only one of these tasks at a time
   */
  public record Lane(boolean blocking, int depth, boolean isolated) {
    /** Returns the lane in whose window an isolated task takes a thread too. */
    private Lane shared() {
      return isolated ? new Lane(blocking, depth, false) : this;
    }

    private long key() {
      return 4L * depth + (isolated ? 2 : blocking ? 1 : 0);
    }
  }

  /**
   * The state of a pool as its worker has reported it.
   *
   * @param threads size of a submitter's window
   * @param idle threads without a task
   * @param queued waiting tasks of all submitters
   */
  public record Pool(int threads, int idle, int queued) {
    private static final Pool UNKNOWN = new Pool(0, 0, 0);
  }

  /** The part of a window that one attempt takes. Not thread-safe. */
  public static final class Reservation {
    private final Window window;
    private final LaneLoad load;
    private final @Nullable LaneLoad isolated;
    private final String computation;
    private final long bytesAhead;
    private final long transferNanos;
    private final boolean pipelined;
    private final int linkRound;
    private long share;
    private long memoryBytes;
    private long bytesInFlight;
    private HeldTasks.@Nullable Usage usage;

    private Reservation(Window window, Lane lane, TaskRequest request, long share) {
      this.window = window;
      this.load = window.load(lane.shared());
      this.isolated = lane.isolated() ? window.load(lane) : null;
      this.computation = request.computation();
      this.bytesAhead = window.link.bytesInFlight.get();
      this.transferNanos = window.link.measuredNanos(request.encodedBytes());
      this.linkRound = window.link.round();
      this.pipelined = share < THREAD && load.used.get() > 0;
      if (!computation.equals(load.lastComputation)) {
        load.lastComputation = computation;
      }
      if (request.encodedBytes() > LinkEstimate.SMALL_BYTES) {
        bytesInFlight = request.encodedBytes();
        window.link.bytesInFlight.addAndGet(bytesInFlight);
      }
      resize(share);
      declare(request.cost().memoryBytes());
    }

    /** Returns the attempt's predicted time in transit, as far as its link was measured. */
    public long transferNanos() {
      return transferNanos;
    }

    /** Learns from the time in transit and the total size of the attempt's request and a reply. */
    public void observeTransit(long nanos, long bytes) {
      boolean loaded = bytesAhead + bytes > LinkEstimate.LARGE_BYTES;
      if (!loaded) {
        window.link.observeLatency(nanos, pipelined || linkRound != window.link.round());
      } else if (bytes > LinkEstimate.SMALL_BYTES) {
        window.link.observeRate(Math.max(nanos, 2), bytesAhead + bytes);
      }
      if (bytes <= LinkEstimate.LARGE_BYTES) {
        window.observeRoundTrip(nanos);
      }
    }

    /** Returns whether the attempt takes less than a thread, so that it may have to queue. */
    public boolean isPartial() {
      return share < THREAD;
    }

    /** Takes a whole thread, for an attempt that is not as short as predicted. */
    public void expand() {
      resize(THREAD);
    }

    /** Takes at least the part of a thread that results of this size need. */
    public void coverResults(long bytes) {
      long needed = THREAD * Math.min(bytes, RESULT_BYTES_PER_THREAD) / RESULT_BYTES_PER_THREAD;
      if (needed > share) {
        resize(needed);
      }
    }

    /** Counts this part of the window as used by a flow, until it is released. */
    public void countIn(HeldTasks.Usage flow) {
      usage = flow;
      flow.add((double) share / THREAD);
    }

    /** Frees this part of the window. Idempotent. */
    public void release() {
      resize(0);
      declare(0);
      if (bytesInFlight > 0) {
        window.link.bytesInFlight.addAndGet(-bytesInFlight);
        bytesInFlight = 0;
      }
    }

    private void declare(long newBytes) {
      if (newBytes != memoryBytes) {
        window.declaredBytes.addAndGet(newBytes - memoryBytes);
        memoryBytes = newBytes;
      }
    }

    private void resize(long newShare) {
      if (usage != null) {
        usage.add((double) (newShare - share) / THREAD);
      }
      load.used.addAndGet(newShare - share);
      if (isolated != null) {
        isolated.used.addAndGet(newShare - share);
      }
      if ((newShare == THREAD) != (share == THREAD)) {
        load.longTasks.merge(
            computation, newShare == THREAD ? 1 : -1, (a, b) -> a + b == 0 ? null : a + b);
      }
      if (newShare < share) {
        load.signalChange();
      }
      share = newShare;
    }
  }

  private static final class LaneLoad {
    final AtomicLong used = new AtomicLong();

    /** The number of attempts that take a whole thread, by computation. */
    final Map<String, Integer> longTasks = new ConcurrentHashMap<>();

    volatile String lastComputation = "";

    /** Runs once, when a window that was full may have capacity again. */
    final AtomicReference<@Nullable Runnable> onCapacity = new AtomicReference<>();

    void signalChange() {
      Runnable action = onCapacity.get() == null ? null : onCapacity.getAndSet(null);
      if (action != null) {
        action.run();
      }
    }

    /** Short tasks count for the latest computation, which saves an update of the map for each. */
    int threadsOf(String computation) {
      int own = longTasks.getOrDefault(computation, 0);
      if (!lastComputation.equals(computation)) {
        return own;
      }
      int allLong = longTasks.values().stream().mapToInt(Integer::intValue).sum();
      return own + (int) Math.max(0, used.get() / THREAD - allLong);
    }
  }

  private static final class Window {
    final LinkEstimate link = new LinkEstimate();
    final CopyOnWriteLongMap<LaneLoad> loadByLane = new CopyOnWriteLongMap<>();
    final AtomicLong declaredBytes = new AtomicLong();
    volatile long horizonNanos = MIN_HORIZON_NANOS;
    volatile long freeSinceNanos = BUSY;
    volatile Pool cpu = Pool.UNKNOWN;
    volatile Pool blocking = Pool.UNKNOWN;

    LaneLoad load(Lane lane) {
      return loadByLane.computeIfAbsent(lane.key(), LaneLoad::new);
    }

    void setPools(Pool newCpu, Pool newBlocking) {
      boolean resized =
          newCpu.threads() != cpu.threads() || newBlocking.threads() != blocking.threads();
      cpu = newCpu;
      blocking = newBlocking;
      if (resized) {
        loadByLane.values().forEach(LaneLoad::signalChange);
      }
    }

    void observeRoundTrip(long nanos) {
      long horizon = horizonNanos;
      long most = Math.min(2 * horizon, MAX_HORIZON_NANOS);
      long sample = Math.clamp(nanos * ROUND_TRIPS_PER_HORIZON, MIN_HORIZON_NANOS, most);
      if (sample != horizon) {
        horizonNanos = horizon + Math.floorDiv(sample - horizon, sample < horizon ? 2 : 8);
      }
    }
  }

  private final CopyOnWriteLongMap<Window> windows = new CopyOnWriteLongMap<>();
  private final CopyOnWriteLongMap<OpenWindows> openByLane = new CopyOnWriteLongMap<>();
  private final int assumedBlockingThreads;
  private long linkPeriod;

  /** Creates empty windows. Blocking pools have the assumed size until workers report theirs. */
  public WorkerWindows(int assumedBlockingThreads) {
    this.assumedBlockingThreads = assumedBlockingThreads;
  }

  private Window of(long incarnation) {
    return windows.computeIfAbsent(incarnation, Window::new);
  }

  /** Returns whether the worker may be sent another task of this lane. */
  boolean hasCapacity(NodeView node, Lane lane) {
    long used = of(node.info().incarnation()).load(lane).used.get();
    if (lane.isolated()) {
      return used < THREAD && hasCapacity(node, lane.shared());
    }
    return used < THREAD || used < THREAD * threads(node, lane);
  }

  /** Returns the workers that have capacity in a lane. */
  List<NodeView> withCapacity(ClusterView view, Lane lane) {
    if (lane.isolated()) {
      return withCapacity(view, lane.shared()).stream()
          .filter(node -> hasCapacity(node, lane))
          .toList();
    }
    return openByLane.computeIfAbsent(lane.key(), () -> new OpenWindows(this, lane)).find(view);
  }

  /**
   * Has an action run once, when a full window may have capacity again. It replaces the previous
   * action. Returns whether the window is still full.
   */
  boolean awaitCapacity(NodeView node, Lane lane, Runnable action) {
    of(node.info().incarnation()).load(lane).onCapacity.set(action);
    return !hasCapacity(node, lane);
  }

  /** Returns the number of tasks that the cpu pools or the blocking pools can run at once. */
  public int slots(ClusterView view, boolean blocking) {
    var lane = new Lane(blocking, 0, false);
    long slots = 0;
    for (int i = 0; i < view.upCount(); i++) {
      slots += threads(view.up(i), lane);
    }
    return Math.clamp(slots, 0, Integer.MAX_VALUE);
  }

  /** Returns how many threads a computation takes in a cpu pool that has grown, otherwise 0. */
  int threadsIfGrown(NodeView node, Lane lane, String computation) {
    Window window = of(node.info().incarnation());
    return window.cpu.threads() <= node.processors() || lane.blocking() || node.load().isEmpty()
        ? 0
        : window.load(lane).threadsOf(computation);
  }

  /** Returns whether the worker has a long task of this computation, or its latest task was one. */
  boolean runs(NodeView node, Lane lane, String computation) {
    LaneLoad load = of(node.info().incarnation()).load(lane);
    return load.lastComputation.equals(computation) || load.longTasks.containsKey(computation);
  }

  LinkEstimate link(long incarnation) {
    return of(incarnation).link;
  }

  /** Lowers the latency of a link to the round trip of a message that was not an attempt. */
  public void boundLatency(long incarnation, long roundTripNanos) {
    Window window = windows.get(incarnation);
    if (window != null) {
      window.link.observeLatency(roundTripNanos, true);
    }
  }

  /** Lets the estimates of unused links decay. Must be called regularly, by one thread. */
  public void ageLinks(long nowNanos) {
    long period = Math.floorDiv(nowNanos, LINK_HALF_LIFE_NANOS);
    if (period != linkPeriod) {
      linkPeriod = period;
      windows.values().forEach(window -> window.link.decay());
    }
  }

  /** Notes whether the worker has capacity, for {@link #freeNanos}. */
  void observeCapacity(NodeView node, Lane lane, long nowNanos) {
    Window window = of(node.info().incarnation());
    if (!hasCapacity(node, lane)) {
      window.freeSinceNanos = BUSY;
    } else if (window.freeSinceNanos == BUSY) {
      window.freeSinceNanos = nowNanos;
    }
  }

  /** Returns for how long the worker has had capacity at every observation. */
  long freeNanos(NodeView node, long nowNanos) {
    long since = of(node.info().incarnation()).freeSinceNanos;
    return since == BUSY ? 0 : nowNanos - since;
  }

  /** Returns whether a task fits into the worker's heap beside those of this submitter. */
  boolean hasMemory(NodeView node, long memoryBytes) {
    return memoryBytes <= node.heapMaxBytes() - of(node.info().incarnation()).declaredBytes.get();
  }

  /**
   * Returns whether the worker could probably start a task now. A task that declares more than one
   * thread's share of the heap needs a pool that is entirely idle. It would otherwise move from one
   * queue to the next, and lose its place each time.
   */
  boolean isIdleFor(NodeView node, Lane lane, long memoryBytes) {
    Pool pool = pool(node.info().incarnation(), lane.blocking());
    if (memoryBytes == 0 || pool.idle() == 0) {
      return pool.idle() > 0;
    }
    return hasMemory(node, memoryBytes)
        && (pool.idle() >= pool.threads() || memoryBytes <= node.heapMaxBytes() / pool.threads());
  }

  /** Returns the size of a window in threads. */
  int threads(NodeView node, Lane lane) {
    if (lane.isolated()) {
      return 1;
    }
    int reported = pool(node.info().incarnation(), lane.blocking()).threads();
    if (reported > 0) {
      return reported;
    }
    return lane.blocking() ? assumedBlockingThreads : node.processors();
  }

  /** Returns the reported state of a pool, which is all zeros if there is no report. */
  Pool pool(long incarnation, boolean blocking) {
    Window window = of(incarnation);
    return blocking ? window.blocking : window.cpu;
  }

  /** Returns whether the worker has reported tasks that wait in a pool. */
  public boolean hasQueue(long incarnation, boolean blocking) {
    return pool(incarnation, blocking).queued() > 0;
  }

  long horizonNanos(long incarnation) {
    return of(incarnation).horizonNanos;
  }

  /**
   * Reserves a part of the chosen worker's window.
   *
   * @param trusted whether the predicted run time may be relied on if it was measured
   */
  public Reservation reserve(Decision.Chosen chosen, Lane lane, boolean trusted) {
    Window window = of(chosen.node().incarnation());
    long horizon = window.horizonNanos;
    boolean predictable = trusted && !lane.isolated() && chosen.evidence().measured();
    long nanos = predictable ? Math.min(chosen.predictedRunNanos(), horizon) : horizon;
    TaskRequest request = chosen.evidence().request();
    long linkNanos =
        Math.min(window.link.occupancyNanos(request.encodedBytes()), MAX_HORIZON_NANOS);
    long share = Math.max(THREAD * nanos / horizon, THREAD * linkNanos / MAX_HORIZON_NANOS);
    return new Reservation(window, lane, request, Math.max(1, share));
  }

  /**
   * Learns from a round trip. The horizon falls quickly and rises slowly, because pauses and
   * warm-up only ever lengthen a sample.
   */
  public void observeRoundTrip(long incarnation, long nanos) {
    of(incarnation).observeRoundTrip(nanos);
  }

  /** Records the state of a worker's pools. */
  public void report(long incarnation, Pool cpu, Pool blocking) {
    of(incarnation).setPools(cpu, blocking);
  }

  /** Discards reports that will no longer be updated, except for the size of blocking pools. */
  public void expireReports() {
    for (Window window : windows.values()) {
      window.setPools(Pool.UNKNOWN, new Pool(window.blocking.threads(), 0, 0));
    }
  }

  /** Forgets a node that has left the cluster for good. */
  public void forget(long incarnation) {
    windows.remove(incarnation);
  }
}
