package io.cusinart.state.replica;

import io.cusinart.api.state.Consistency;
import io.cusinart.state.crdt.Bucket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Three replicas with one manual clock. A change leaves its replica only as far as its consistency
 * requires, or when a test moves it. Not thread-safe.
 */
public final class SimulatedReplicas {

  public static final int SIZE = 3;

  private final Path folder;
  private final Random random;
  private final List<Replica> replicas = new ArrayList<>();
  private final List<Runnable> heldFetches = new ArrayList<>();
  private boolean holding;
  private int isolated = -1;
  private long nowMillis = 1_800_000_000_000L;

  public SimulatedReplicas(Path folder, Random random) {
    this.folder = folder;
    this.random = random;
    for (int node = 0; node < SIZE; node++) {
      replicas.add(create(node));
      open(node);
    }
  }

  private Replica create(int node) {
    Path own = folder.resolve("node-" + node);
    var _ = own.toFile().mkdirs();
    var replica =
        new Replica(true, Optional.of(own), "n" + node, () -> Instant.ofEpochMilli(nowMillis));
    replica.attachPropagator(new Link(node));
    return replica;
  }

  private void open(int node) {
    get(node).slots().forEach(get(node)::open);
  }

  public Replica get(int node) {
    return replicas.get(node);
  }

  /** Advances the clock, and returns the new time. */
  public long advance(long millis) {
    nowMillis += millis;
    return nowMillis;
  }

  /** Cuts one node off from the others; none if it is -1. */
  public void isolate(int node) {
    isolated = node;
  }

  public boolean isIsolated(int node) {
    return node == isolated;
  }

  /** Makes calls, and answers their fetches only afterwards. */
  public void withDelayedFetches(Runnable calls) {
    holding = true;
    calls.run();
    holding = false;
    heldFetches.forEach(Runnable::run);
    heldFetches.clear();
  }

  /** Merges each bucket of one node into that of another, with this probability. */
  public void send(int from, int to, double share) {
    for (BucketSlot slot : get(from).slots()) {
      if (random.nextDouble() < share) {
        slotAt(to, slot).join(slot.bucket());
      }
    }
  }

  /** Gives all nodes all changes. */
  public void converge() {
    for (int i = 0; i <= SIZE; i++) {
      send(i % SIZE, (i + 1) % SIZE, 1);
    }
  }

  /** Replaces a replica by its next run, which has only the durable buckets. */
  public void restart(int node) {
    Replica old = replicas.set(node, create(node));
    old.slots().stream()
        .filter(slot -> slot.id().durable() && !slot.bucket().equals(Bucket.EMPTY))
        .forEach(slot -> slotAt(node, slot).join(BucketWire.read(BucketWire.write(slot.bucket()))));
    open(node);
  }

  /** Takes the step that follows a restart once the node has heard from all others. */
  public void adoptEarlierRuns(int node) {
    get(node).slotsOfEarlierRuns().forEach(get(node)::adoptEarlierRuns);
    get(node).retired().fold();
  }

  /** Removes what has expired on a node. */
  public void sweep(int node) {
    new ReplicaSweeper(get(node), Duration.ofSeconds(10)).sweep();
  }

  private BucketSlot slotAt(int node, BucketSlot like) {
    return get(node).slots().get(like.id().ordinal());
  }

  /** Reaches a majority through one other node, which it chooses again for each request. */
  private final class Link implements ChangePropagator {
    private final int node;

    Link(int node) {
      this.node = node;
    }

    private int peer() {
      int peer = (node + random.nextInt(1, SIZE)) % SIZE;
      return isIsolated(peer) ? SIZE - node - peer : peer;
    }

    @Override
    public void propagate(BucketSlot slot, Consistency level) {
      slot.takeBatch(level)
          .ifPresent(batch -> {
            if (!(level instanceof Consistency.Local)) {
              slotAt(peer(), slot).join(batch.delta());
            }
            batch.done().complete(null);
          });
    }

    @Override
    public void fetch(BucketSlot slot, Consistency level, CompletableFuture<Void> done) {
      if (holding) {
        heldFetches.add(() -> fetch(slot, level, done));
      } else if (isIsolated(node)) {
        done.completeExceptionally(ConsistencyTimeouts.unavailable(level, "cut off"));
      } else {
        int peer = peer();
        slot.join(slotAt(peer, slot).bucket());
        if (get(peer).spread().hasHome(slot.id().ordinal())) {
          get(node).spread().onReported(slot.id().ordinal());
        }
        done.complete(null);
      }
    }

    @Override
    public CompletionStage<BitSet> findUnchanged(Consistency level) {
      int peer = peer();
      var equal = new BitSet();
      get(node)
          .slots()
          .forEach(slot ->
              equal.set(slot.id().ordinal(), slot.bucket().equals(slotAt(peer, slot).bucket())));
      return CompletableFuture.completedStage(equal);
    }

    @Override
    public Optional<RuntimeException> rejection(Consistency level) {
      return new Quorum(SIZE, isIsolated(node) ? 1 : 2).rejection(level);
    }

    @Override
    public String timeoutReason() {
      return "no reply";
    }
  }
}
