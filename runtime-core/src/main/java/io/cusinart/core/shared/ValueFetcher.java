package io.cusinart.core.shared;

import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.leases.ThinClients;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads an encoded value one chunk at a time, from its owner or from the relay that the owner
 * names. Thread-safe.
 *
 * @param maxBytes size of the largest value that this node decodes
 */
record ValueFetcher(
    KernelServices kernel,
    PeerClient<SharedMessage, SharedMessage> client,
    RelayedCopies copies,
    int maxBytes) {
  private static final Logger LOG = LoggerFactory.getLogger(ValueFetcher.class);

  /**
   * Longest wait for one chunk. Asking again would only queue a second chunk on a slow link, and a
   * dead or silent node is noticed much sooner by its connection.
   */
  private static final Duration CHUNK_TIMEOUT = Duration.ofMinutes(5);

  /** Timeout of a call to a relay, for which there is always a substitute. */
  private static final Duration RELAY_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration RETRY_DELAY = Duration.ofMillis(100);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(10);

  /**
   * Time without progress after which failed calls are no longer repeated. It covers an owner that
   * has just joined or is about to rejoin.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** The number of failed relays after which a worker reads from the owner. */
  private static final int MAX_RELAYS = 3;

  /** Time that a chunk should take. Pings wait behind it, and must not be late by much more. */
  private static final Duration CHUNK_TIME = Duration.ofSeconds(2);

  private static final int FIRST_CHUNK_BYTES = 128 * 1_024;
  private static final int MIN_CHUNK_BYTES = 8 * 1_024;

  /** Returns the encoded value. Blocks. */
  Payload fetch(String owner, long id) {
    if (!isOneOfSeveralWorkers(kernel.membership().now())) {
      return new Download(owner, id, 0).run((_, _) -> {});
    }
    // Begins before the owner can name this worker to the others.
    RelayedCopies.Copy copy = copies.begin(owner, id);
    try {
      return new Download(owner, id, MAX_RELAYS).run(copy::advance);
    } finally {
      copy.end();
    }
  }

  private static boolean isOneOfSeveralWorkers(MembershipView view) {
    return !view.others().isEmpty()
        && view.nodes().stream()
            .anyMatch(node -> node.worker() && node.incarnation() == view.self().incarnation());
  }

  /** Returns the size of the next chunk, given the time that the last one has taken. */
  private static int nextLength(int length, long nanos) {
    return Math.clamp(
        length * CHUNK_TIME.toNanos() / Math.max(1, nanos),
        MIN_CHUNK_BYTES,
        SharedMessage.MAX_CHUNK_BYTES);
  }

  /** One transfer of a value. Not thread-safe. */
  private final class Download {
    private final String owner;
    private final long id;
    private int remainingRelays;
    private long relay = RelayTree.NONE;
    private int length = FIRST_CHUNK_BYTES;
    private long progressNanos = kernel.scheduler().nanoTime();

    Download(String owner, long id, int relays) {
      this.owner = owner;
      this.id = id;
      this.remainingRelays = relays;
    }

    /** Returns the value, and reports its array and the number of received bytes meanwhile. */
    Payload run(ObjIntConsumer<byte[]> progress) {
      SharedMessage chunk = read(0);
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
        value.put(bytes.array(), bytes.offset(), bytes.size());
        progress.accept(value.array(), value.position());
        if (!value.hasRemaining()) {
          return new Payload(value.array());
        }
        long nowNanos = kernel.scheduler().nanoTime();
        length = nextLength(length, nowNanos - progressNanos);
        progressNanos = nowNanos;
        chunk = read(value.position());
      }
    }

    private SharedMessage read(int position) {
      while (true) {
        if (relay != RelayTree.NONE) {
          Optional<SharedMessage> relayed = readFromRelay(position);
          if (relayed.isPresent()) {
            return relayed.get();
          }
          remainingRelays--;
        }
        SharedMessage reply = askOwner(position);
        relay = reply.relay();
        if (relay == RelayTree.NONE) {
          remainingRelays = 0;
          return reply;
        }
      }
    }

    /** Returns a chunk, or nothing if the relay has failed or will not have it. */
    private Optional<SharedMessage> readFromRelay(int position) {
      long startNanos = kernel.scheduler().nanoTime();
      Optional<PeerId> peer = kernel.membership().now().member(relay);
      var request = SharedMessage.read(id, position, length);
      try {
        while (peer.isPresent() && nanosSince(startNanos) < CHUNK_TIMEOUT.toNanos()) {
          SharedMessage chunk = Stages.join(client.call(peer.get(), request, RELAY_TIMEOUT));
          if (chunk.bytes().size() > 0) {
            return Optional.of(chunk);
          }
        }
      } catch (RuntimeFailure lost) {
        LOG.debug("Worker [{}] does not relay a shared value: {}", peer.get(), lost.getMessage());
      }
      return Optional.empty();
    }

    private SharedMessage askOwner(int position) {
      for (boolean repeated = false; ; repeated = true) {
        var direct = SharedMessage.read(id, position, length);
        SharedMessage request = remainingRelays > 0 ? direct.orRelayOtherThan(relay) : direct;
        try {
          return askEach(
              peersNamed(owner), peer -> Stages.join(client.call(peer, request, CHUNK_TIMEOUT)));
        } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate failure) {
          // The first failure may be that of a connection that has broken late in a slow chunk.
          if (repeated && nanosSince(progressNanos) > patienceWith(owner).toNanos()) {
            throw new RuntimeFailure.Unavailable(
                "a shared value cannot be fetched from its owner %s: %s"
                    .formatted(owner, failure.getMessage()),
                RETRY_AFTER);
          }
          length = MIN_CHUNK_BYTES;
          Stages.join(
              new CompletableFuture<Boolean>()
                  .completeOnTimeout(true, RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS));
        }
      }
    }

    private long nanosSince(long startNanos) {
      return kernel.scheduler().nanoTime() - startNanos;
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
