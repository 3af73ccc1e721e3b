package io.cusinart.files.internal.repair;

import io.cusinart.api.Stages;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Scheduler;
import io.cusinart.files.FilesSettings;
import io.cusinart.files.internal.chunks.ChunkStore;
import io.cusinart.files.internal.chunks.StorageNode;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.objects.FileStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the copies of one node in line with the directory, in passes: at the start, when the nodes
 * change or damage is found, and every two minutes. It is driven by one thread.
 */
public final class ChunkReconciler {

  private static final Logger LOG = LoggerFactory.getLogger(ChunkReconciler.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration MAX_INTERVAL = Duration.ofMinutes(2);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);
  private static final Duration HANDOVER_INTERVAL = Duration.ofMillis(500);

  private final Scheduler scheduler;
  private final FileStore store;
  private final ChunkStore local;
  private final RepairState state;
  private final ScrubSchedule scrub;
  private final Duration interval;
  private final Duration replaceAfter;
  private final Metrics.Counter repairs;
  private final Map<String, Long> absentSince = new ConcurrentHashMap<>();
  private long dueNanos;
  private long announced;

  /** Creates the reconciler of a node, which keeps the position of its scrub in {@code root}. */
  public ChunkReconciler(
      KernelServices node,
      FileStore store,
      ChunkStore local,
      RepairState state,
      FilesSettings.Timing timing,
      Path root) {
    this.scheduler = node.scheduler();
    this.store = store;
    this.local = local;
    this.state = state;
    this.scrub = new ScrubSchedule(root.resolve("scrubbed"), timing.scrubInterval(), store.now());
    this.interval =
        Collections.min(List.of(MAX_INTERVAL, timing.lease().dividedBy(2), timing.scrubInterval()));
    this.replaceAfter = timing.replaceAfter();
    this.repairs =
        node.metrics()
            .counter(
                "cusinart_files_repaired_chunks_total",
                "Copies of chunks that this node has fetched from others.");
    store.nodes().onChange(state::requestPass);
  }

  private RepairPlan plan() {
    List<StorageNode> nodes = store.nodes().all();
    nodes.forEach(each -> absentSince.remove(each.name()));
    long now = scheduler.nanoTime();
    return new RepairPlan(
        store.nodes().self(),
        nodes,
        name -> now - absentSince.computeIfAbsent(name, _ -> now) >= replaceAfter.toNanos());
  }

  /** Returns whether chunks with these holders may need a copy on this node. Thread-safe. */
  public boolean isNeededBy(List<String> holders) {
    RepairPlan plan = plan();
    return plan.lacking(holders) > 0 && !holders.contains(plan.self());
  }

  /** Runs a pass if one is due, and returns the time until the next step. Blocks. */
  public Duration step() {
    if (state.takeRequest() || scheduler.nanoTime() - dueNanos >= 0) {
      Duration next = RETRY_INTERVAL;
      try {
        next = pass();
      } finally {
        dueNanos = scheduler.nanoTime() + Math.min(next.toNanos(), interval.toNanos());
      }
    }
    return POLL_INTERVAL;
  }

  private Duration pass() {
    long handover = state.handover();
    if (handover != announced || store.nodes().countAwaited() > 0) {
      Stages.join(store.nodes().exchange());
      announced = handover;
    }
    RepairPlan plan = plan();
    boolean leaving = state.isLeaving();
    long foreignFiles =
        leaving ? state.findings().foreignFiles() : new ChunkCollector(store, local, plan).run();
    scrub.begin(store.now());
    var pass = new RepairPass(store, local, plan, scrub::isDue, state);
    pass.run();
    scrub.end();
    state.setRemaining(handover, pass.held());
    state.setFindings(pass.findings(foreignFiles));
    if (pass.fetched() > 0) {
      repairs.add(pass.fetched());
      LOG.info("The file store has fetched {} chunks from other nodes", pass.fetched());
    }
    if (leaving) {
      return HANDOVER_INTERVAL;
    }
    boolean full = local.freeBytes() < ChunkLocation.MAX_BYTES;
    return pass.isIncomplete() || full ? RETRY_INTERVAL : interval;
  }
}
