package io.cusinart.core.node;

import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.operator.OperatorRequest;
import io.cusinart.core.operator.OperatorService;
import io.cusinart.core.operator.OperatorService.RequestHandler;
import io.cusinart.core.operator.OutsideStatusHandler;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Passes operators' requests to the node's diagnostics or to its current incarnation. Thread-safe.
 *
 * <p>The port opens just before the diagnostics exist. Requests for the status and for events wait
 * for them, because tools that poll a restarting node treat a refusal as final. {@link
 * OperatorService} limits the number of these requests, and a failed start closes their streams.
 */
final class OperatorRequestRouter implements RequestHandler {

  private final IntSupplier expectedWorkers;
  private final CompletableFuture<RequestHandler> diagnosticsHandler = new CompletableFuture<>();
  private volatile RequestHandler incarnationHandler = OperatorService.NOT_YET;

  OperatorRequestRouter(IntSupplier expectedWorkers) {
    this.expectedWorkers = expectedWorkers;
  }

  /**
   * Begins to answer requests for the status and for events, including those that are waiting.
   *
   * @param outside supplies the status while the node is not a member; empty while it is one
   */
  void attachDiagnostics(NodeDiagnostics diagnostics, Supplier<Optional<Status>> outside) {
    diagnosticsHandler.complete(
        diagnostics.withEventRequests(new OutsideStatusHandler(outside, this::askIncarnation)));
  }

  /** Sets the handler of all later requests that the diagnostics do not answer. */
  void setIncarnationHandler(RequestHandler handler) {
    incarnationHandler = handler;
  }

  @Override
  public CompletionStage<OperatorReply> handle(OperatorRequest request) {
    return switch (request) {
      case OperatorRequest.GetStatus _ ->
          askDiagnostics(request).thenApply(this::withExpectedWorkers);
      case OperatorRequest.GetEvents _ -> askDiagnostics(request);
      default -> askIncarnation(request);
    };
  }

  private CompletionStage<OperatorReply> askDiagnostics(OperatorRequest request) {
    return diagnosticsHandler.thenCompose(handler -> handler.handle(request));
  }

  private CompletionStage<OperatorReply> askIncarnation(OperatorRequest request) {
    return incarnationHandler.handle(request);
  }

  private OperatorReply withExpectedWorkers(OperatorReply reply) {
    int expected = expectedWorkers.getAsInt();
    return reply instanceof Status status
        ? new Status(status.cluster(), status.self(), status.leader(), status.nodes(), expected)
        : reply;
  }
}
