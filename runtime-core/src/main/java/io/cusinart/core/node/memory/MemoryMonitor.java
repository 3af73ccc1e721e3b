package io.cusinart.core.node.memory;

import io.cusinart.api.Stages;
import io.cusinart.core.admin.VerbTable;
import io.cusinart.core.node.memory.MemoryReport.Usage;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Publishes the use of a node's memory budget: to the other nodes, in its health and metrics, and
 * to {@code cusinart status}. Workers send their report when an allowance changes; clients ask for
 * the reports. Thread-safe.
 */
public final class MemoryMonitor {

  private static final String HEALTH_CHECK = "memory-budget";
  private static final Duration TICK = Duration.ofMillis(100);

  /** The interval of a client's questions, of calls that fail, and of ticks without services. */
  private static final Duration SLOW_TICK = Duration.ofSeconds(1);

  /** The interval at which a worker repeats a report, before its receivers drop it. */
  private static final Duration RENEWAL = Duration.ofSeconds(10);

  /** A request: the report of a worker, or none. */
  record Exchange(List<MemoryReport> report) {}

  /**
   * The latest call to a worker.
   *
   * @param accepted false while it is pending, and if it has failed
   */
  private record Call(Map<String, Allowance> allowances, boolean accepted, long dueNanos) {}

  private final KernelServices node;
  private final NodeMemory memory;
  private final PeerClient<Exchange, MemoryReport> peers;
  private final Map<PeerId, Call> calls = new ConcurrentHashMap<>();

  /** The services that have gauges. Used by the timer only. */
  private final Set<String> measured = new HashSet<>();

  private MemoryMonitor(KernelServices node) {
    this.node = node;
    this.memory = NodeMemory.of(node);
    var protocol =
        PeerProtocol.of(
            MemoryReport.SERVICE,
            RecordCodec.of(Exchange.class),
            RecordCodec.of(MemoryReport.class));
    this.peers = node.peers().register(protocol, (_, request) -> answer(request));
  }

  /** Starts the monitor of a node, which runs until the node ends. */
  public static void start(KernelServices node) {
    var monitor = new MemoryMonitor(node);
    NodeMemory memory = monitor.memory;
    VerbTable verbs =
        VerbTable.refusingWith("the memory budget does not know [%s]; it knows %s")
            .withQuery("list", _ -> CommandJson.write(monitor.listReports()));
    var _ = node.admin().register(MemoryReport.SERVICE, verbs);
    var _ =
        node.addHealthCheck(
            HEALTH_CHECK,
            () ->
                memory.report().findShortage().map(text -> HealthIssue.warns(HEALTH_CHECK, text)));
    var _ =
        node.metrics()
            .gauge(
                "cusinart_memory_limit_bytes",
                "The limit for the stored data of all services on this node.",
                () -> (double) memory.report().limitBytes());
    var _ = node.scheduler().after(TICK, monitor::tick);
  }

  private CompletionStage<MemoryReport> answer(Exchange request) {
    request.report().forEach(memory::receive);
    return CompletableFuture.completedStage(memory.report());
  }

  private void tick() {
    try {
      MemoryReport own = memory.report();
      own.services().stream().map(Usage::service).filter(measured::add).forEach(this::addGauges);
      if (memory.isTracking()) {
        callWorkers(own);
      }
    } finally {
      boolean quick = memory.isTracking() || !calls.isEmpty();
      var _ = node.scheduler().after(quick ? TICK : SLOW_TICK, this::tick);
    }
  }

  private void callWorkers(MemoryReport own) {
    MembershipView view = node.membership().now();
    boolean client =
        view.nodes().stream()
            .anyMatch(each -> !each.worker() && each.id().equals(view.self().id()));
    Map<String, Allowance> allowances =
        own.services().stream()
            .filter(Usage::hasReplicas)
            .collect(Collectors.toMap(Usage::service, Usage::allowance));
    List<PeerId> workers = view.others();
    calls.keySet().retainAll(workers);
    long now = node.scheduler().nanoTime();
    for (PeerId each : workers) {
      Call last = calls.get(each);
      if (last == null
          || now - last.dueNanos() >= 0
          || (last.accepted() && !last.allowances().equals(allowances))) {
        calls.put(each, new Call(allowances, false, now + RENEWAL.toNanos()));
        var _ =
            peers
                .call(each, new Exchange(client ? List.of() : List.of(own)))
                .whenComplete((reply, failed) -> {
                  boolean accepted = failed == null;
                  if (accepted && client) {
                    memory.receive(reply);
                  }
                  Duration pause = accepted && !client ? RENEWAL : SLOW_TICK;
                  calls.put(each, new Call(allowances, accepted, now + pause.toNanos()));
                });
      }
    }
  }

  private void addGauges(String service) {
    addGauge(
        "cusinart_memory_stored_bytes",
        "Stored data of a service in the heap of this node.",
        service,
        Usage::storedBytes);
    addGauge(
        "cusinart_memory_buffer_bytes",
        "Requests and replies at the ports of a service.",
        service,
        Usage::bufferBytes);
  }

  private void addGauge(String name, String help, String service, ToLongFunction<Usage> value) {
    var _ =
        node.metrics()
            .gauge(
                name,
                help,
                () -> (double) memory.report().usageOf(service).stream().mapToLong(value).sum(),
                "service",
                service);
  }

  /** Returns the reports of this node and of the workers that reply within a second. Blocks. */
  private List<MemoryReport> listReports() {
    var all = new ArrayList<>(List.of(memory.report()));
    List<CompletionStage<Optional<MemoryReport>>> calls =
        node.membership().now().trustedOthers().stream()
            .map(each -> peers.call(each, new Exchange(List.of()), SLOW_TICK))
            .map(call -> call.handle((reply, _) -> Optional.ofNullable(reply)))
            .toList();
    calls.forEach(call -> Stages.join(call).ifPresent(all::add));
    return all;
  }
}
