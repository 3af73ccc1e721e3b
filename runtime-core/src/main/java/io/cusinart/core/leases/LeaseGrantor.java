package io.cusinart.core.leases;

import io.cusinart.core.membership.NodeManager;
import java.util.function.LongSupplier;

/** The decisions of a worker about leases, in one object. Not thread-safe. */
record LeaseGrantor(LeaseTable table, LeaseInquiries inquiries, ViewPublisher views) {

  static LeaseGrantor create(
      LeaseTable.Terms terms,
      NodeManager nodes,
      LongSupplier nanoTime,
      LeaseInquiries.Caller caller) {
    var views = new ViewPublisher(nodes);
    var table = new LeaseTable(terms, nodes, new RunningClock(nanoTime, LeaseTable.TICK), views);
    return new LeaseGrantor(table, new LeaseInquiries(table, views, caller), views);
  }

  /**
   * Starts to grant leases for an incarnation that is a member, or stops for the source of none.
   */
  void setSource(ViewPublisher.Source source) {
    table.dropAll();
    views.setSource(source);
    onNodesChanged();
  }

  /** Publishes the changes of the registry, and drops the leases if this worker has left. */
  void onNodesChanged() {
    views.publishChanges();
    if (views.self().isEmpty()) {
      table.dropAll();
    }
  }

  /** Checks the leases. Returns whether it must be called again after {@link LeaseTable#TICK}. */
  boolean tick() {
    table.suspectSilentClients();
    inquiries.inquire();
    return !table.isEmpty() || !inquiries.isIdle();
  }
}
