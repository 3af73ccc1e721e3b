package io.cusinart.core.node.memory;

import io.cusinart.core.internal.spawned.ActorCensus;
import io.cusinart.core.node.memory.MemoryReport.Usage;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MemoryBudget;
import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the stored data of a node's services, and tells each of them how much the nodes with its
 * replicas can hold. It refuses nothing itself: a replicated service must decide before it logs a
 * command, or log the limit with it, so that all replicas agree. Thread-safe; never blocks.
 */
public final class NodeMemory {

  private static final long MEASUREMENT_NANOS = Duration.ofMillis(20).toNanos();

  /** The age at which the report of a node that has stopped no longer limits the others. */
  private static final long REPORT_NANOS = Duration.ofSeconds(30).toNanos();

  private record Source(String service, Supplier<List<Long>> shardBytes, boolean reported) {}

  private record OwnLimit(LongSupplier configuredBytes, double heapShare) {}

  private record Received(MemoryReport report, long nanos) {}

  private record Measurement(
      long nanos, MemoryReport report, long spareBytes, Map<String, Allowance> smallest) {}

  private final KernelServices node;
  private final boolean durable;
  private final MemoryBudget budget;
  private final List<Source> sources = new CopyOnWriteArrayList<>();
  private final Map<String, OwnLimit> limits = new ConcurrentHashMap<>();
  private final Map<String, Received> others = new ConcurrentHashMap<>();
  private volatile Supplier<List<ActorCensus.Group>> actors = List::of;
  private volatile @Nullable Measurement latest;

  /**
   * Creates the accounts of a node.
   *
   * @param durable whether the node has a data directory
   */
  public NodeMemory(KernelServices node, boolean durable) {
    this.node = node;
    this.durable = durable;
    this.budget = MemoryBudget.ofHeap(node.maxHeapBytes(), this::spareBytes);
  }

  /** Returns the accounts of a node. A simulated node gets them at the first call. */
  public static NodeMemory of(KernelServices node) {
    return node.findService(NodeMemory.class)
        .orElseGet(() -> {
          var created = new NodeMemory(node, true);
          var _ = node.provide(NodeMemory.class, created);
          return created;
        });
  }

  /** Returns the budget for buffers, which shrinks as stored data grows. */
  public MemoryBudget budget() {
    return budget;
  }

  private long spareBytes() {
    Measurement known = latest;
    return known == null ? Long.MAX_VALUE : known.spareBytes();
  }

  /**
   * Counts the data of a service until the registration is closed.
   *
   * @param shardBytes returns the size of each of its replicas on this node; must not block
   */
  public Registration track(String service, Supplier<List<Long>> shardBytes) {
    return add(new Source(service, shardBytes, true));
  }

  /**
   * Counts the data of a service that limits itself by the smallest heap of all workers. While it
   * is the only service, the node has nothing to report to the others.
   */
  public Registration trackSelfLimited(String service, Supplier<List<Long>> shardBytes) {
    return add(new Source(service, shardBytes, false));
  }

  /** Adds the spawned actors to the reports. They take no part of the budget. */
  public void trackActors(Supplier<List<ActorCensus.Group>> groups) {
    actors = groups;
  }

  private Registration add(Source source) {
    sources.add(source);
    return () -> sources.remove(source);
  }

  /** Returns whether the other nodes need the report of this one. */
  boolean isTracking() {
    return sources.stream().anyMatch(Source::reported);
  }

  /**
   * Declares the limit that a service enforces for itself, in place of an earlier one. Configured
   * limits enlarge the budget if they exceed it.
   *
   * @param configuredBytes returns the limit that the operator has set; 0 for none
   * @param heapShare the limit otherwise, as a fraction of the heap
   */
  public void declareLimit(String service, LongSupplier configuredBytes, double heapShare) {
    limits.put(service, new OwnLimit(configuredBytes, heapShare));
  }

  /** Returns the smallest allowance of the nodes that have replicas of a service. */
  public Allowance allowanceOf(String service) {
    return current().smallest().getOrDefault(service, Allowance.UNLIMITED);
  }

  /** Returns the use of this node's budget. */
  public MemoryReport report() {
    return current().report();
  }

  /** Returns the limit for the stored data of all services on this node. */
  public long limitBytes() {
    return report().limitBytes();
  }

  /** Returns how much of that limit is taken by stored data, or borrowed by buffers. */
  public long usedBytes() {
    return report().storedBytes() + budget.borrowedBytes();
  }

  /** Notes the report of another worker. */
  void receive(MemoryReport report) {
    others.put(report.node(), new Received(report, node.scheduler().nanoTime()));
  }

  private Measurement current() {
    long now = node.scheduler().nanoTime();
    Measurement known = latest;
    if (known == null || now - known.nanos() >= MEASUREMENT_NANOS) {
      MemoryReport own = measure();
      known = new Measurement(now, own, own.limitBytes() - own.storedBytes(), smallest(own, now));
      latest = known;
    }
    return known;
  }

  private Map<String, Allowance> smallest(MemoryReport own, long now) {
    others.values().removeIf(each -> now - each.nanos() > REPORT_NANOS);
    var smallest = new HashMap<String, Allowance>();
    Stream.concat(Stream.of(own), others.values().stream().map(Received::report))
        .flatMap(each -> each.services().stream())
        .filter(Usage::hasReplicas)
        .forEach(each ->
            smallest.merge(
                each.service(),
                each.allowance(),
                (one, other) -> other.shardBytes() < one.shardBytes() ? other : one));
    return smallest;
  }

  private MemoryReport measure() {
    Map<String, Long> buffers = budget.bufferBytes();
    var shards = new TreeMap<String, List<Long>>();
    buffers.keySet().forEach(service -> shards.put(service, new ArrayList<>()));
    for (Source each : sources) {
      shards
          .computeIfAbsent(each.service(), _ -> new ArrayList<>())
          .addAll(each.shardBytes().get());
    }
    long configured =
        limits.values().stream().mapToLong(each -> each.configuredBytes().getAsLong()).sum();
    var policy = new MemoryPolicy(node.maxHeapBytes(), durable, Math.max(0, configured));
    long used = budget.borrowedBytes() + shards.values().stream().mapToLong(NodeMemory::sum).sum();
    String name = node.membership().now().self().id().value();
    var services = new ArrayList<Usage>();
    shards.forEach((service, sizes) -> {
      long limit = policy.limitBeside(used - sum(sizes));
      var allowance = new Allowance(name, limit, MemoryPolicy.shardLimit(sizes, limit));
      long buffered = buffers.getOrDefault(service, 0L);
      services.add(new Usage(service, sum(sizes), buffered, ownLimitOf(service), allowance));
    });
    return new MemoryReport(name, policy.limitBytes(), services, actors.get());
  }

  private long ownLimitOf(String service) {
    OwnLimit limit = limits.get(service);
    if (limit == null) {
      return 0;
    }
    long configured = limit.configuredBytes().getAsLong();
    return configured > 0 ? configured : (long) (node.maxHeapBytes() * limit.heapShare());
  }

  private static long sum(List<Long> sizes) {
    return sizes.stream().mapToLong(Long::longValue).sum();
  }
}
