package io.cusinart.core.node.memory;

import java.util.Locale;

/**
 * The memory that the budget of one node leaves for the data of a service. Immutable.
 *
 * @param bytes the limit for all of the service's data on that node
 * @param shardBytes the size up to which a shard may grow; 0 if the data exceeds the limit
 */
public record Allowance(String node, long bytes, long shardBytes) {

  /** The allowance of a service of which no known node has a replica. */
  public static final Allowance UNLIMITED = new Allowance("", Long.MAX_VALUE, Long.MAX_VALUE);

  /** Returns whether the service's data must not grow at all. */
  public boolean isExhausted() {
    return shardBytes == 0;
  }

  /** Returns the limit and the way to raise it, as the end of a refusal. */
  public String describe() {
    return String.format(
        Locale.ROOT,
        "the memory budget of node %s leaves %,d KiB for this service; delete data of any service (see `cusinart status`), or raise that node's heap (`up --heap` or -Xmx)",
        node,
        bytes >> 10);
  }
}
