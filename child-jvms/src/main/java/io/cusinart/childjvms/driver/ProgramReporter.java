package io.cusinart.childjvms.driver;

import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Sends the programs of this worker to each other worker until it has acknowledged them, and
 * receives theirs. Any worker can thus list all programs, including those of a dead one.
 * Thread-safe.
 */
final class ProgramReporter {

  /** All programs of the sender. A higher version replaces a lower one of the same incarnation. */
  record Report(long version, List<ProgramStatus> programs) {}

  /** The reply to a report. */
  record Received() {}

  /** A version that a worker has acknowledged to an incarnation of this one. */
  private record Acknowledged(PeerId self, long version) {}

  private static final PeerProtocol<Report, Received> PROTOCOL =
      PeerProtocol.of(
          "cusinart-drivers", RecordCodec.of(Report.class), RecordCodec.of(Received.class));

  private final Membership membership;
  private final Supplier<List<ProgramStatus>> own;
  private final ProgramRegistry registry;
  private final PeerClient<Report, Received> workers;
  private final Map<PeerId, Acknowledged> acknowledged = new ConcurrentHashMap<>();

  // Guarded by this object.
  private Report latest = new Report(0, List.of());

  ProgramReporter(
      KernelServices kernel, Supplier<List<ProgramStatus>> own, ProgramRegistry registry) {
    this.membership = kernel.membership();
    this.own = own;
    this.registry = registry;
    this.workers = kernel.peers().register(PROTOCOL, this::onReport);
  }

  private CompletionStage<Received> onReport(PeerId sender, Report report) {
    if (!membership.now().others().contains(sender)) {
      throw DriverClient.unavailable(sender + " is not known as a worker");
    }
    registry.onReport(sender, report.version(), report.programs());
    return CompletableFuture.completedStage(new Received());
  }

  /** Sends the report to the workers that lack it. Completes when each has replied or timed out. */
  synchronized CompletableFuture<?> report() {
    List<ProgramStatus> programs = own.get();
    if (!programs.equals(latest.programs())) {
      latest = new Report(latest.version() + 1, programs);
    }
    Report report = latest;
    MembershipView view = membership.now();
    var current = new Acknowledged(view.self(), report.version());
    List<PeerId> others = report.version() == 0 ? List.of() : view.others();
    acknowledged.keySet().retainAll(others);
    return CompletableFuture.allOf(
        others.stream()
            .filter(worker -> !current.equals(acknowledged.get(worker)))
            .map(worker ->
                workers
                    .call(worker, report)
                    .thenAccept(_ -> acknowledged.put(worker, current))
                    .handle((_, _) -> true)
                    .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }
}
