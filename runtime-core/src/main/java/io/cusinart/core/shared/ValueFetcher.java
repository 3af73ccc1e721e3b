package io.cusinart.core.shared;

import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.internal.leases.ThinClients;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * Reads an encoded value from its owner, one chunk at a time. Thread-safe.
 *
 * @param maxBytes size of the largest value that this node decodes
 */
record ValueFetcher(
    KernelServices kernel, PeerClient<SharedMessage, SharedMessage> client, int maxBytes) {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /** Time to get one chunk. It covers an owner that has just joined or is about to rejoin. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** Returns the encoded value. Blocks. */
  Payload fetch(String owner, long id) {
    SharedMessage chunk = read(owner, id, 0);
    if (chunk.position() > maxBytes) {
      throw new RuntimeFailure.Invalid(
          "a shared value has %s bytes, more than cusinart.serialization.max-bytes %s; raise it on this node"
              .formatted(chunk.position(), maxBytes));
    }
    ByteBuffer value = ByteBuffer.allocate(chunk.position());
    while (true) {
      Payload bytes = chunk.bytes();
      if (bytes.size() == 0 || bytes.size() > value.remaining()) {
        throw new RuntimeFailure.Invalid("node " + owner + " has sent a malformed shared value");
      }
      if (!value.put(bytes.array(), bytes.offset(), bytes.size()).hasRemaining()) {
        return new Payload(value.array());
      }
      chunk = read(owner, id, value.position());
    }
  }

  private SharedMessage read(String owner, long id, int position) {
    long startNanos = kernel.scheduler().nanoTime();
    var request = new SharedMessage(id, false, position, Payload.EMPTY);
    while (true) {
      try {
        return askEach(
            peersNamed(owner), peer -> Stages.join(client.call(peer, request, CALL_TIMEOUT)));
      } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate failure) {
        if (kernel.scheduler().nanoTime() - startNanos > patienceWith(owner).toNanos()) {
          throw new RuntimeFailure.Unavailable(
              "a shared value cannot be fetched from its owner %s: %s"
                  .formatted(owner, failure.getMessage()),
              CALL_TIMEOUT);
        }
        Stages.join(
            new CompletableFuture<Boolean>()
                .completeOnTimeout(true, RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS));
      }
    }
  }

  /** A thin client may be suspended for as long as its lease lasts. */
  private Duration patienceWith(String owner) {
    return peersNamed(owner).stream()
        .map(peer -> ThinClients.leaseOf(kernel.membership(), peer.incarnation()))
        .reduce(PATIENCE, BinaryOperator.maxBy(Comparator.naturalOrder()));
  }

  /**
   * Returns the first reply of the nodes with the owner's name. Two clients can have one name after
   * a partition; only one of them has the value, because its id is random.
   */
  static <R> R askEach(List<PeerId> peers, Function<PeerId, R> call) {
    RuntimeFailure failure = null;
    for (PeerId peer : peers) {
      try {
        return call.apply(peer);
      } catch (RuntimeFailure.Invalid closed) {
        failure = failure == null ? closed : failure;
      } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate unanswered) {
        failure = unanswered;
      }
    }
    throw failure != null
        ? failure
        : new RuntimeFailure.Unavailable(
            "it has left the cluster; share the value again", RETRY_DELAY);
  }

  private List<PeerId> peersNamed(String owner) {
    return kernel.membership().now().nodes().stream()
        .filter(node -> node.id().value().equals(owner) && node.state() != NodeState.DOWN)
        .sorted(Comparator.comparing(node -> node.state() != NodeState.UP))
        .map(PeerId::of)
        .toList();
  }
}
