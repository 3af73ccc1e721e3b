package io.cusinart.core.node;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.Peers;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries health checks over the service layer, where they cost less CPU time than actor messages:
 * a check is a call, and the load report is its reply. Lasts through all incarnations of a node.
 * Thread-safe.
 */
final class HealthProtocol {

  /** The request for a load report. */
  enum Check {
    INSTANCE
  }

  private static final int MAX_PENDING_CALLS = 16;
  private static final int MAX_BYTES = 64 * 1_024;

  static final PeerProtocol<Check, LoadReport> PROTOCOL =
      new PeerProtocol<>(
          "cusinart-health",
          new CheckCodec(),
          new LoadReportCodec(),
          new PeerProtocol.Limits(Duration.ofSeconds(2), MAX_PENDING_CALLS, MAX_BYTES, MAX_BYTES));

  private volatile @Nullable PeerClient<Check, LoadReport> client;
  private volatile Supplier<CompletionStage<LoadReport>> reporter = HealthProtocol::unavailable;

  /** Starts to answer checks, and allows calls. The registration ends with the node's port. */
  void register(Peers peers) {
    client = peers.register(PROTOCOL, (_, _) -> reporter.get());
  }

  /** Sets the source of the replies, which belongs to the current incarnation. */
  void setReporter(Supplier<CompletionStage<LoadReport>> newReporter) {
    reporter = newReporter;
  }

  /** Checks a worker. The stage fails if there is no reply within the timeout. */
  CompletionStage<LoadReport> check(NodeInfo worker, Duration timeout) {
    PeerClient<Check, LoadReport> registered = client;
    return registered == null
        ? unavailable()
        : registered.call(PeerId.of(worker), Check.INSTANCE, timeout);
  }

  /** Returns the result of a check that cannot use this protocol. */
  static CompletionStage<LoadReport> unavailable() {
    return CompletableFuture.failedStage(
        new RuntimeFailure.Unavailable("health checks are not served here", Duration.ZERO));
  }

  /** A check has no fields; those of newer versions are skipped. */
  private static final class CheckCodec implements MessageCodec<Check> {

    @Override
    public int sizeOf(Check message) {
      return 0;
    }

    @Override
    public void write(Check message, ProtobufWriter target) {}

    @Override
    public Check read(ProtobufReader source) {
      while (source.next() != 0) {
        source.skip();
      }
      return Check.INSTANCE;
    }
  }
}
