package io.cusinart.core.internal.spawned;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.ProtocolPolicy;
import io.cusinart.core.protocol.context.Keeper;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.support.retries.Polling;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * Follows each {@link Keeper} for which this worker has a build, a value or an actor, until it
 * ends. The worker of a keeper is asked once a second, so a lost message only delays the release.
 * Thread-safe.
 */
public final class Keepers {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** The time after which this node would know a worker that has only just joined. */
  private static final long NEWS_NANOS = Duration.ofSeconds(5).toNanos();

  /** The time in which a silent worker replies or is removed. */
  private static final Duration HOLD_TIMEOUT = Duration.ofMinutes(1);

  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /** The first release whose workers know keepers. */
  private static final int FIRST_RELEASE = 16;

  /** The parts of a worker that keep something. No method blocks. */
  public interface Worker {
    /** Lets an actor live as long as a keeper, unless it has ended. */
    void hold(UUID actor, Keeper keeper);

    /** Releases the actors and values of keepers that have ended. */
    void endKeepers(Set<Keeper> ended);

    /** Releases the rest of an ended program. */
    void endProgram(long program);
  }

  private final KernelServices kernel;
  private final Worker worker;
  private final PeerClient<KeeperMessage, KeeperMessage> peers;
  private final KeeperLedger ledger = new KeeperLedger();
  private final AtomicBoolean checkDue = new AtomicBoolean();
  private final AtomicBoolean ownCheckDue = new AtomicBoolean();

  /** The keepers on this worker whose objects are not yet closed. */
  private final Set<Keeper> living = ConcurrentHashMap.newKeySet();

  /** Starts the service of a worker. */
  public Keepers(KernelServices kernel, Worker worker) {
    this.kernel = kernel;
    this.worker = worker;
    this.peers = kernel.peers().register(KeeperMessage.PROTOCOL, (_, request) -> answer(request));
  }

  private CompletionStage<KeeperMessage> answer(KeeperMessage request) {
    return CompletableFuture.completedStage(
        switch (request) {
          case KeeperMessage.Check(var keepers) -> new KeeperMessage.Ended(endedAmong(keepers));
          case KeeperMessage.Hold(UUID actor, Keeper keeper) -> {
            worker.hold(actor, keeper);
            yield request;
          }
          case KeeperMessage.Ended _ ->
              throw new RuntimeFailure.Invalid("a worker does not answer this request");
        });
  }

  private List<Keeper> endedAmong(List<Keeper> keepers) {
    return keepers.stream().filter(each -> !living.contains(each)).toList();
  }

  /** Adds a keeper on this worker. Returns false if it was added before. */
  boolean open(Keeper own, long program) {
    boolean added = living.add(own);
    follow(own, program);
    return added;
  }

  /** Ends a keeper on this worker, whose object is closed. */
  void close(Keeper own) {
    living.remove(own);
    if (ownCheckDue.compareAndSet(false, true)) {
      kernel
          .scheduler()
          .execute(() -> {
            ownCheckDue.set(false);
            release(
                endedAmong(
                    ledger.keepers().stream()
                        .filter(each -> each.worker() == own.worker())
                        .toList()));
          });
    }
  }

  /** Keeps a program on this worker until a keeper ends, and reports that end. Does not block. */
  public void follow(Keeper keeper, long program) {
    ledger.add(keeper, program, kernel.scheduler().nanoTime());
    checkLater();
  }

  /** Tests if a keeper needs a program. */
  public boolean keeps(long program) {
    return ledger.keeps(program);
  }

  /** Returns true if a keeper needs an ended program. Its end is then reported again later. */
  public boolean postponeEnd(long program) {
    return ledger.postponeEnd(program);
  }

  /**
   * Lets an actor on any worker live as long as a keeper. Blocks.
   *
   * @throws RuntimeFailure.Unavailable if that worker neither replies nor leaves
   */
  public void hold(UUID actor, PeerId host, Keeper keeper) {
    if (Polling.await(HOLD_TIMEOUT, RETRY_DELAY, () -> tryHold(actor, host, keeper))) {
      return;
    }
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("the waiting thread was interrupted");
    }
    throw new RuntimeFailure.Unavailable(
        "the factory holds an actor on %s, which does not reply".formatted(host), CHECK_INTERVAL);
  }

  private boolean tryHold(UUID actor, PeerId host, Keeper keeper) {
    MembershipView view = kernel.membership().now();
    if (host.equals(view.self())) {
      worker.hold(actor, keeper);
      return true;
    }
    Optional<Integer> release = kernel.service(NodeManager.class).protocolOf(host.incarnation());
    if (view.member(host.incarnation()).isEmpty()
        || release.orElse(ProtocolPolicy.CURRENT) < FIRST_RELEASE) {
      return true;
    }
    try {
      var _ = Stages.join(peers.call(host, new KeeperMessage.Hold(actor, keeper)));
      return true;
    } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate _) {
      return false;
    }
  }

  private void checkLater() {
    if (!checkDue.get() && !ledger.isEmpty() && checkDue.compareAndSet(false, true)) {
      var _ = kernel.scheduler().after(CHECK_INTERVAL, this::check);
    }
  }

  private void check() {
    checkDue.set(false);
    checkLater();
    MembershipView view = kernel.membership().now();
    // A worker that was removed knows no members, although their keepers may still live.
    if (view.joined()) {
      ledger.keepers().stream()
          .collect(Collectors.groupingBy(Keeper::worker))
          .forEach((host, keepers) -> check(view, host, keepers));
    }
  }

  private void check(MembershipView view, long incarnation, List<Keeper> keepers) {
    Optional<PeerId> host = view.member(incarnation);
    if (incarnation == view.self().incarnation()) {
      release(endedAmong(keepers));
    } else if (host.isPresent()) {
      keepers.stream()
          .gather(Gatherers.windowFixed(KeeperMessage.MAX_KEEPERS))
          .forEach(part -> ask(host.get(), part));
    } else {
      long newsNanos = kernel.scheduler().nanoTime() - NEWS_NANOS;
      release(keepers.stream().filter(each -> ledger.isKnownSince(each, newsNanos)).toList());
    }
  }

  private void ask(PeerId host, List<Keeper> keepers) {
    var _ =
        peers
            .call(host, new KeeperMessage.Check(List.copyOf(keepers)))
            .thenAcceptAsync(
                reply -> release(((KeeperMessage.Ended) reply).keepers()),
                kernel.scheduler()::execute);
  }

  private void release(Collection<Keeper> ended) {
    MembershipView view = kernel.membership().now();
    KeeperLedger.Released released =
        ledger.remove(ended, program -> !view.joined() || view.member(program).isPresent());
    if (!released.keepers().isEmpty()) {
      worker.endKeepers(released.keepers());
      released.programs().forEach(worker::endProgram);
    }
  }
}
