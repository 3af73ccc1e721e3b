package io.cusinart.core.code;

import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.execution.TaskRefusedException;
import io.cusinart.core.protocol.context.Keeper;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.transport.security.AuditLog;
import io.cusinart.core.transport.security.PeerIdentity;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The worker's side of code shipping: selects the classes for the tasks of each client, by one
 * {@link BuildNegotiation} per client. Thread-safe.
 */
public final class BuildSelector {
  /** Time for which a failure is repeated to further tasks before the next negotiation. */
  private static final Duration FAILURE_LIFETIME = Duration.ofSeconds(2);

  /** Longest delay of a first task for a comparison that can only lead to a warning. */
  private static final long MAX_COMPARISON_MILLIS = 2_000;

  /** Longest delay of the reply to an announcement, which must not wait for a long transfer. */
  private static final long MAX_ANNOUNCE_SECONDS = 5;

  private static final int MAX_ATTEMPTS = 3;

  /** A low limit for shipped builds must not keep a worker from reading its own class folders. */
  private static final long MIN_OWN_FOLDER_LIMIT = 64L << 20;

  /**
   * The collaborators of a selector.
   *
   * @param identities returns the identity of a client in a protocol, once it has answered a call
   */
  public record Parts(
      KernelServices kernel,
      CodeSettings settings,
      BuildLoader loader,
      boolean tls,
      Function<PeerId, Optional<PeerIdentity>> identities,
      AuditLog audit) {}

  private record Key(long program, long stamp) {}

  /** The name of the protocol, for {@link Parts#identities}. */
  public static final String PROTOCOL = "cusinart-code";

  private final Parts parts;
  private final LocalBuild own;
  private final long ownSource;
  private final BuildRelay relay;
  private final PeerClient<CodeMessage, CodeMessage> peers;
  private final Map<Key, CompletableFuture<BuildChoice>> choices = new ConcurrentHashMap<>();

  /** Starts the selector of a worker with this class path. */
  public BuildSelector(Parts parts, ClassPath classPath) {
    this.parts = parts;
    this.own =
        new LocalBuild(
            classPath, Math.max(parts.settings().maxBuildBytes(), MIN_OWN_FOLDER_LIMIT), false);
    this.ownSource = UnshippedClasses.stampOf(classPath.loader());
    this.relay = new BuildRelay(parts.loader());
    this.peers = parts.kernel().peers().register(CodeMessage.PROTOCOL, this::onRequest);
    parts.loader().onUnload(() -> choices.values().removeIf(BuildSelector::isRetired));
    var _ =
        parts
            .kernel()
            .membership()
            .onChange(view ->
                choices.keySet().removeIf(key -> !parts.loader().isNeeded(key.program(), view)));
    var _ =
        parts.kernel().membership().onChange(new PeerBuilds(parts.kernel(), own, peers)::onMembers);
  }

  private static boolean isRetired(CompletableFuture<BuildChoice> choice) {
    LoadedBuild build = choice.state() == Future.State.SUCCESS ? choice.resultNow().build() : null;
    return build != null && build.isRetired();
  }

  private CompletionStage<CodeMessage> onRequest(PeerId from, CodeMessage request) {
    if (request instanceof CodeMessage.Read read) {
      return relay.answer(read);
    }
    if (request instanceof CodeMessage.ListKeptFiles(long program, long stamp)) {
      return CompletableFuture.completedStage(listKept(new Key(program, stamp)));
    }
    if (request instanceof CodeMessage.GetDigest(long stamp, _, long source) && source != 0) {
      return CompletableFuture.completedStage(
          stamp == own.stamp() && source == ownSource
              ? new CodeMessage.Done()
              : new CodeMessage.Digest(Map.of()));
    }
    if (request instanceof CodeMessage.GetDigest(long stamp, _, _)) {
      return CompletableFuture.supplyAsync(
          () -> PeerBuilds.answer(own, stamp), parts.kernel().scheduler()::execute);
    }
    if (request instanceof CodeMessage.Announce(long stamp) && stamp != own.stamp()) {
      // The reply tells the client that it would have been asked for its files by now.
      return choiceOf(new Key(from.incarnation(), stamp), Optional.empty())
          .<CodeMessage>handle((_, _) -> new CodeMessage.Done())
          .completeOnTimeout(new CodeMessage.Done(), MAX_ANNOUNCE_SECONDS, TimeUnit.SECONDS);
    }
    return CompletableFuture.completedStage(new CodeMessage.Done());
  }

  private CodeMessage listKept(Key key) {
    CompletableFuture<BuildChoice> choice =
        key.stamp() == own.stamp()
            ? CompletableFuture.completedFuture(BuildChoice.OWN)
            : choices.get(key);
    if (choice == null || choice.state() != Future.State.SUCCESS) {
      throw new RuntimeFailure.Invalid("the worker of its actor no longer has it");
    }
    LoadedBuild build = choice.resultNow().build();
    return build == null
        ? new CodeMessage.Done()
        : new CodeMessage.FileList(
            build.files(), 0, Map.of(), build.shippedLoader().environment().passed());
  }

  /**
   * Returns the classes for a task, whose build the caller must release. Blocks during a
   * negotiation, while other tasks may use the body's slot.
   *
   * @param keeper that of the task, whose worker has the build even if the program has ended
   * @throws TaskRefusedException if the worker cannot run the task
   */
  public BuildChoice acquire(long program, long stamp, Optional<Keeper> keeper, CallingBody body) {
    if (stamp == own.stamp()) {
      return BuildChoice.OWN;
    }
    var key = new Key(program, stamp);
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      CompletableFuture<BuildChoice> pending = choiceOf(key, keeper);
      BuildChoice choice = await(pending, body);
      LoadedBuild build = choice.build();
      if (build == null || build.tryAcquireForTask()) {
        return choice;
      }
      choices.remove(key, pending);
    }
    throw new TaskRefusedException(
        Outcome.Reason.QUEUE_FULL,
        "other builds have displaced this one; run fewer programs at once");
  }

  private static BuildChoice await(CompletableFuture<BuildChoice> pending, CallingBody body) {
    if (pending.isDone()) {
      return Stages.join(pending);
    }
    body.releaseSlot();
    try {
      return Stages.join(pending);
    } finally {
      body.reclaimSlot();
    }
  }

  private CompletableFuture<BuildChoice> choiceOf(Key key, Optional<Keeper> keeper) {
    CompletableFuture<BuildChoice> known = choices.get(key);
    if (known != null) {
      return known;
    }
    var choice = new CompletableFuture<BuildChoice>();
    known = choices.putIfAbsent(key, choice);
    if (known != null) {
      return known;
    }
    if (!parts.settings().shipping()) {
      var _ =
          choice.completeOnTimeout(BuildChoice.OWN, MAX_COMPARISON_MILLIS, TimeUnit.MILLISECONDS);
    }
    // A thread of its own, because the cancellation of one task must not interrupt the transfer.
    Thread.ofVirtual().name("cusinart-code").start(() -> negotiate(key, keeper, choice));
    return choice;
  }

  /** Asks the keeper's worker first, because a program that is still a member may have ended. */
  private BuildChoice choose(Key key, Optional<Keeper> keeper) {
    MembershipView view = parts.kernel().membership().now();
    Optional<PeerId> client = view.member(key.program());
    Optional<PeerId> host =
        keeper
            .flatMap(each -> view.member(each.worker()))
            .filter(each -> parts.settings().shipping() && !each.equals(view.self()));
    if (host.isPresent()) {
      try {
        Optional<BuildChoice> kept = negotiationWith(host.get(), key).fetchKept(key.program());
        if (kept.isPresent() || client.isEmpty()) {
          return kept.orElse(BuildChoice.OWN);
        }
      } catch (RuntimeFailure failed) {
        if (client.isEmpty()) {
          throw failed;
        }
      }
    }
    PeerId program =
        client.orElseThrow(() ->
            new RuntimeFailure.Unavailable("it is not a member of the cluster", FAILURE_LIFETIME));
    return negotiationWith(program, key).run(own);
  }

  private BuildNegotiation negotiationWith(PeerId source, Key key) {
    return new BuildNegotiation(parts, peers, relay, source, key.stamp());
  }

  private void negotiate(Key key, Optional<Keeper> keeper, CompletableFuture<BuildChoice> choice) {
    try {
      choice.complete(choose(key, keeper));
    } catch (RuntimeException | Error failed) { // the waiting tasks need an answer in any case
      if (parts.settings().shipping()) {
        choice.completeExceptionally(
            failed instanceof TaskRefusedException
                ? failed
                : new TaskRefusedException(
                    "the build cannot be fetched from the program: " + failed.getMessage()));
        var _ =
            parts.kernel().scheduler().after(FAILURE_LIFETIME, () -> choices.remove(key, choice));
      } else {
        choice.complete(BuildChoice.OWN);
      }
    }
  }
}
