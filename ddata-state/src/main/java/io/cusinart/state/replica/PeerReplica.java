package io.cusinart.state.replica;

import io.cusinart.api.Stages;
import io.cusinart.core.services.PeerId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The replica of another worker. Immutable.
 *
 * @param upgraded false if it runs a release that knows only {@link ReplicaRequest}
 * @param transport sends a request; its stage may complete on an event loop
 */
record PeerReplica(
    PeerId id, boolean upgraded, Function<PeerRequest, CompletionStage<ReplicaReply>> transport) {

  /** Limits the memory of a transfer, since each message may be large. */
  private static final int MAX_IN_FLIGHT = 8;

  /** Sends a request. The stage also fails if the worker refuses it. */
  CompletionStage<ReplicaReply> call(PeerRequest request) {
    return transport.apply(request).thenApply(ReplicaReply::orThrow);
  }

  /** Makes a call for each item, a few at a time, and throws the first failure. Blocks. */
  static <T> void callForEach(List<T> items, Function<T, CompletionStage<?>> call) {
    var inFlight = new ArrayDeque<CompletionStage<?>>();
    for (T each : items) {
      if (inFlight.size() == MAX_IN_FLIGHT) {
        Stages.join(inFlight.remove());
      }
      inFlight.add(call.apply(each));
    }
    inFlight.forEach(each -> Stages.join(each));
  }

  /**
   * Makes a read, and repeats it until the reply is not partial. Completes with the last reply.
   *
   * @param merge receives the earlier replies, on a virtual thread
   */
  static CompletionStage<ReplicaReply> readInParts(
      Function<PeerRequest, CompletionStage<ReplicaReply>> transport,
      ReplicaRequest read,
      Consumer<ReplicaReply> merge) {
    return transport
        .apply(read)
        .thenComposeAsync(
            reply -> {
              if (!reply.partial()) {
                return CompletableFuture.completedStage(reply);
              }
              merge.accept(reply);
              return readInParts(transport, read.after(reply), merge);
            },
            CoarseTimer.ON_VIRTUAL_THREADS);
  }
}
