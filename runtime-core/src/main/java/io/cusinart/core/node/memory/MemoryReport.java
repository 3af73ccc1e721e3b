package io.cusinart.core.node.memory;

import io.cusinart.core.internal.spawned.ActorCensus;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The use of one node's memory budget. Immutable.
 *
 * @param limitBytes the limit for the stored data of all services
 * @param services in alphabetical order
 * @param actors the spawned actors in the node's heap
 */
public record MemoryReport(
    String node, long limitBytes, List<Usage> services, List<ActorCensus.Group> actors) {

  /** The name of the protocol, and of the command that returns the reports of all workers. */
  public static final String SERVICE = "cusinart-memory";

  private static final double WARNING_FRACTION = 0.8;

  /**
   * The memory of one service.
   *
   * @param bufferBytes the requests and replies at its ports
   * @param ownLimitBytes its limit if it ran alone; 0 if it has none
   * @param allowance what the budget leaves for it
   */
  public record Usage(
      String service, long storedBytes, long bufferBytes, long ownLimitBytes, Allowance allowance) {

    /** Returns whether the service keeps data on this node, or is ready to. */
    public boolean hasReplicas() {
      return allowance.shardBytes() != Long.MAX_VALUE;
    }

    /** Returns the lower of its two limits. */
    public long limitBytes() {
      return ownLimitBytes == 0 ? allowance.bytes() : Math.min(ownLimitBytes, allowance.bytes());
    }
  }

  /** Copies the lists. */
  public MemoryReport {
    services = List.copyOf(services);
    actors = List.copyOf(actors);
  }

  /** Creates the report of a node without actors. */
  public MemoryReport(String node, long limitBytes, List<Usage> services) {
    this(node, limitBytes, services, List.of());
  }

  /** Returns the stored data of all services. */
  public long storedBytes() {
    return services.stream().mapToLong(Usage::storedBytes).sum();
  }

  /** Returns the memory of a service, if the node runs it. */
  public Optional<Usage> usageOf(String service) {
    return services.stream().filter(each -> each.service().equals(service)).findFirst();
  }

  /** Returns a warning if stored data has nearly used up the budget. */
  Optional<String> findShortage() {
    if (storedBytes() < WARNING_FRACTION * limitBytes) {
      return Optional.empty();
    }
    return Optional.of(
        String.format(
            Locale.ROOT,
            "stored data takes %,d of this node's %,d MiB (%s), and writes that need more are refused; delete data, or raise the heap (`up --heap` or -Xmx)",
            storedBytes() >> 20,
            limitBytes >> 20,
            services.stream()
                .filter(each -> each.storedBytes() > 0)
                .map(each -> each.service() + " " + (each.storedBytes() >> 20))
                .collect(Collectors.joining(", "))));
  }
}
