package io.cusinart.files.internal.chunks;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import io.cusinart.files.internal.chunks.ChunkProtocol.Answer;
import io.cusinart.files.internal.chunks.ChunkProtocol.Call;
import io.cusinart.files.internal.chunks.ChunkProtocol.Status;
import io.cusinart.files.internal.chunks.ChunkProtocol.Verb;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.RefusedException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Calls the chunk store of any node, this one included, and serves the calls of others.
 * Thread-safe.
 *
 * <p>Calls are served on platform threads: checksums and fsyncs on virtual threads would keep the
 * Raft replicas from their carriers, and cause elections. Reads have threads of their own, so that
 * they go on while writes hang.
 */
public final class ChunkPeers implements AutoCloseable {

  private static final int DISK_THREADS = 8;
  private static final int MAX_QUEUED_CALLS = 128;
  private static final int MAX_CALLS_PER_PEER = 16;
  private static final int OWN_WRITE_THREADS = 32;

  /** Beyond this number of queued blocks, this node's uploads write on their own threads. */
  private static final int MAX_QUEUED_OWN_WRITES = 4_096;

  /** Hundreds of tasks may queue for the few calls to a busy node, each of which ends in time. */
  private static final Duration MAX_WAIT_FOR_REQUIRED_COPY = Duration.ofMinutes(1);

  /** Interval at which a thread that waits for a peer checks whether it is suspected. */
  private static final long POLL_MILLIS = 100;

  /** The answer to a call that was not sent, because the peer had too many others in flight. */
  static final Answer NOT_SENT = failed("it does not keep up");

  private static final Answer SUSPECTED = failed("it is suspected, and has not answered");

  private final Membership membership;
  private final Optional<WatchedChunkStore> local;
  private final ThreadPoolExecutor disk;
  private final ThreadPoolExecutor reads;
  private final ThreadPoolExecutor ownWrites;
  private final PeerClient<Call, Answer> peers;
  private final Map<PeerId, Semaphore> permits = new ConcurrentHashMap<>();
  private final Registration onChange;
  private final Metrics.Counter localBytes;
  private final Metrics.Counter remoteBytes;

  /** Takes part in the protocol; a client has no local store. */
  public ChunkPeers(KernelServices node, Optional<WatchedChunkStore> local) {
    this.membership = node.membership();
    this.local = local;
    this.disk = newPool("cusinart-files-disk-", DISK_THREADS, MAX_QUEUED_CALLS);
    this.reads = newPool("cusinart-files-read-", DISK_THREADS, MAX_QUEUED_CALLS);
    this.ownWrites = newPool("cusinart-files-write-", OWN_WRITE_THREADS, MAX_QUEUED_OWN_WRITES);
    this.localBytes = readCounter(node, "local");
    this.remoteBytes = readCounter(node, "remote");
    this.peers = node.peers().register(ChunkProtocol.PROTOCOL, (_, call) -> enqueue(call));
    this.onChange = membership.onChange(view -> permits.keySet().retainAll(view.others()));
  }

  /** Creates a pool of platform threads that end when idle, with a bounded queue. */
  public static ThreadPoolExecutor newPool(String name, int threads, int queued) {
    var pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(queued),
            Thread.ofPlatform().daemon().name(name, 1).factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  private static Metrics.Counter readCounter(KernelServices node, String source) {
    return node.metrics()
        .counter(
            "cusinart_files_read_bytes_total",
            "Bytes of chunks that this node has read, from its own disk or from other nodes.",
            "source",
            source);
  }

  private CompletionStage<Answer> enqueue(Call call) {
    Optional<Answer> refusal = call.writes() ? refuseIfStalled() : Optional.empty();
    if (refusal.isPresent()) {
      return CompletableFuture.completedStage(refusal.get());
    }
    try {
      return CompletableFuture.supplyAsync(() -> serve(call), call.writes() ? disk : reads);
    } catch (RejectedExecutionException _) {
      return CompletableFuture.completedStage(failed("its disk is overloaded, or it is stopping"));
    }
  }

  private Optional<Answer> refuseIfStalled() {
    return local.flatMap(WatchedChunkStore::findStall).map(ChunkPeers::failed);
  }

  private static Answer failed(String reason) {
    return new Answer(Status.FAILED, ChunkProtocol.NO_BYTES, reason);
  }

  private Answer serve(Call call) {
    if (local.isEmpty() || !call.isValid()) {
      return failed(local.isEmpty() ? "it stores no chunks" : "the request is malformed");
    }
    try {
      return Answer.ok(run(call, local.get()));
    } catch (RefusedException full) {
      return Answer.failed(Status.FULL, full);
    } catch (RuntimeFailure.Corrupt damaged) {
      return Answer.failed(Status.NO_INTACT_COPY, damaged);
    } catch (UncheckedIOException failed) {
      return Answer.failed(Status.FAILED, failed);
    }
  }

  private static byte[] run(Call call, ChunkStore store) {
    var copy = new ChunkStore.Copy(call.id(), ChunkStore.Stage.UPLOADING);
    switch (call.verb()) {
      case WRITE -> store.write(copy, call.offset(), call.block());
      case SEAL -> store.seal(copy, call.offset(), call.block());
      case READ -> {
        return store.read(call.id(), call.offset(), call.length());
      }
      case VERIFY -> {
        if (!store.verify(call.id(), call.length())) {
          throw new RuntimeFailure.Corrupt("its copy is missing or damaged");
        }
      }
    }
    return ChunkProtocol.NO_BYTES;
  }

  boolean isSelf(PeerId peer) {
    return membership.now().self().id().equals(peer.id());
  }

  /** Returns the members among these nodes: this one first, and suspected ones last. */
  List<PeerId> membersAmong(List<String> names, long spread) {
    MembershipView view = membership.now();
    var found = new ArrayList<>(view.trustedOthers());
    found.removeIf(each -> !names.contains(each.id().value()));
    Collections.rotate(found, (int) spread);
    view.others().stream()
        .filter(each -> names.contains(each.id().value()) && !found.contains(each))
        .forEach(found::add);
    if (local.isPresent() && names.contains(view.self().id().value())) {
      found.addFirst(view.self());
    }
    return found;
  }

  /**
   * Calls a node. The stage never fails. Blocks while the local store works, or while the peer has
   * too many calls in flight.
   */
  CompletableFuture<Answer> call(PeerId peer, Call call) {
    return call(peer, call, ChunkProtocol.TIMEOUT);
  }

  private CompletableFuture<Answer> call(PeerId peer, Call call, Duration maxWait) {
    if (isSelf(peer)) {
      return CompletableFuture.completedFuture(count(serve(call), localBytes));
    }
    Semaphore permit = permits.computeIfAbsent(peer, _ -> new Semaphore(MAX_CALLS_PER_PEER, true));
    Optional<Answer> refusal = acquire(permit, peer, maxWait);
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(refusal.get());
    }
    return peers
        .call(peer, call)
        .exceptionally(failed -> Answer.failed(Status.FAILED, PeerClient.causeOf(failed)))
        .thenApply(answer -> {
          permit.release();
          return count(answer, remoteBytes);
        })
        .toCompletableFuture();
  }

  /**
   * Like {@link #call}, for a write that can do without this holder: a local one does not block.
   */
  CompletableFuture<Answer> writeSpareCopy(PeerId peer, Call write) {
    if (!isSelf(peer)) {
      return call(peer, write);
    }
    try {
      return refuseIfStalled()
          .map(CompletableFuture::completedFuture)
          .orElseGet(() -> CompletableFuture.supplyAsync(() -> serve(write), ownWrites));
    } catch (RejectedExecutionException _) {
      return call(peer, write);
    }
  }

  /**
   * Like {@link #call}, for a write that fails without this holder: it waits longer for its turn.
   */
  CompletableFuture<Answer> writeRequiredCopy(PeerId peer, Call write) {
    return call(peer, write, MAX_WAIT_FOR_REQUIRED_COPY);
  }

  /** Waits for a permit to call a peer. Returns the failure if there is none. */
  private Optional<Answer> acquire(Semaphore permit, PeerId peer, Duration maxWait) {
    try {
      for (long waited = 0; waited < maxWait.toMillis(); waited += POLL_MILLIS) {
        if (permit.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
          return Optional.empty();
        } else if (isSuspected(peer)) {
          return Optional.of(SUSPECTED);
        }
      }
      return Optional.of(NOT_SENT);
    } catch (InterruptedException _) {
      throw interrupted();
    }
  }

  /**
   * Waits for the answer of a node that others can stand in for, until that node is suspected. This
   * node is suspected when its disk hangs.
   */
  Answer awaitUnlessSuspected(PeerId peer, CompletableFuture<Answer> answer) {
    while (true) {
      try {
        return answer.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException _) {
        Optional<Answer> refusal =
            isSelf(peer)
                ? refuseIfStalled()
                : Optional.of(SUSPECTED).filter(_ -> isSuspected(peer));
        if (refusal.isPresent()) {
          return refusal.get();
        }
      } catch (ExecutionException failed) {
        return Answer.failed(Status.FAILED, failed);
      } catch (InterruptedException _) {
        throw interrupted();
      }
    }
  }

  private boolean isSuspected(PeerId peer) {
    return !membership.now().trustedOthers().contains(peer);
  }

  private static CancellationException interrupted() {
    Thread.currentThread().interrupt();
    return new CancellationException("the waiting thread was interrupted");
  }

  private static Answer count(Answer answer, Metrics.Counter counter) {
    counter.add(answer.block().length);
    return answer;
  }

  /** Returns whether each of these nodes has read its copy of a chunk and found it intact. */
  public boolean verify(ChunkLocation chunk, List<String> nodes) {
    var call = new Call(Verb.VERIFY, chunk.id(), 0, chunk.length(), ChunkProtocol.NO_BYTES);
    List<CompletableFuture<Answer>> answers =
        membersAmong(nodes, 0).stream().map(each -> call(each, call)).toList();
    return answers.size() == nodes.size()
        && answers.stream().allMatch(each -> Stages.join(each).status() == Status.OK);
  }

  /** Stops serving, and waits for up to 2 s for the calls in progress. */
  @Override
  public void close() {
    onChange.close();
    peers.close();
    List<ThreadPoolExecutor> pools = List.of(disk, reads, ownWrites);
    pools.forEach(ThreadPoolExecutor::shutdown);
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
    try {
      for (ThreadPoolExecutor each : pools) {
        boolean _ = each.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
