package io.cusinart.files.internal.chunks;

import io.cusinart.core.services.PeerId;

/**
 * A member of the cluster that runs the store. Immutable.
 *
 * @param zone its label {@code zone=...}; empty if it has none
 * @param responsive whether it is neither suspected nor stopping
 */
public record StorageNode(PeerId peer, String zone, boolean responsive, StorageReport report) {

  /** Returns the name by which the directory knows the node. */
  public String name() {
    return peer.id().value();
  }

  /** Returns whether the node has no space for another block. */
  public boolean isFull() {
    return report.freeBytes() < ChunkStore.BLOCK_BYTES;
  }

  /** Returns whether new copies may be placed on the node. */
  public boolean acceptsCopies() {
    return isCandidate() && !report.hasDiskFault();
  }

  /** Returns whether a write may try the node, if only because it lacks better ones. */
  boolean isCandidate() {
    return responsive && !report.leaving() && !isFull();
  }

  /** Returns the reason why writes are refused while the directory is full. */
  public String describeFullDirectory() {
    return "the directory of objects takes %s KiB, and the limit of node %s is %s KiB; delete objects or data of other services (see `cusinart status`), or raise the heap (`up --heap` or -Xmx) or cusinart.files.max-directory"
        .formatted(report.directoryBytes() >> 10, name(), report.directoryLimit() >> 10);
  }
}
