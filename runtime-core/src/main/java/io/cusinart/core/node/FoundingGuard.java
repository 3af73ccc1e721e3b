package io.cusinart.core.node;

import io.cusinart.api.NodeState;
import io.cusinart.core.joining.introductions.IntroductionClient;
import io.cusinart.core.joining.introductions.IntroductionReply.Introduced;
import io.cusinart.core.membership.seeds.SeedResolver;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node that has lost its disk from creating a second copy of a service beside the one that
 * the rest of its cluster still runs. Thread-safe.
 *
 * <p>Without a configured cluster size, all seeds must be members, so that the service can ask
 * them. Of a name with several addresses, one must be a member, because replicas come and go;
 * {@code OutsiderWatch} covers the others. A node that is alone at a fixed port waits until former
 * peers, which probe the addresses of missing members, could have invited it.
 */
final class FoundingGuard {

  /** Several times the interval at which members probe a missing one. */
  static final Duration PROBE_WINDOW = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(FoundingGuard.class);

  private final NodeSettings settings;
  private final IntroductionClient probe;
  private final Scheduler scheduler;

  /** The incarnation that answered at each seed, whose address may be an alias of a member's. */
  private final Map<String, Long> incarnations = new ConcurrentHashMap<>();

  private final Set<String> asking = ConcurrentHashMap.newKeySet();

  private PeerId self;
  private long joinedNanos;

  /** Creates the guard of a node that has just become a member. */
  FoundingGuard(NodeSettings settings, PeerId self, NodeClient client, Scheduler scheduler) {
    this.self = self;
    this.settings = settings;
    this.probe = new IntroductionClient(client);
    this.scheduler = scheduler;
    this.joinedNanos = scheduler.nanoTime();
  }

  /**
   * Returns the reason to wait, if there is one. Does not block.
   *
   * @param invited whether the node is about to move to another cluster
   */
  Optional<String> findObstacle(MembershipView view, boolean invited) {
    List<String> absent = settings.seeds().stream().filter(each -> !isMember(each, view)).toList();
    if (view.expectedWorkers() == 0 && !absent.isEmpty()) {
      absent.stream()
          .filter(asking::add)
          .forEach(each -> scheduler.execute(() -> identify(each, view)));
      return Optional.of(
          "the seeds %s are not members and may have data; start them, or set cluster.size"
              .formatted(absent));
    }
    boolean mayBeProbed =
        settings.port() != 0
            && view.others().isEmpty()
            && nanosAsMember(view) < PROBE_WINDOW.toNanos();
    return invited || mayBeProbed
        ? Optional.of("this node may belong to a running cluster, and waits to hear from it")
        : Optional.empty();
  }

  private synchronized long nanosAsMember(MembershipView view) {
    if (!view.joined() || !view.self().equals(self)) {
      self = view.self();
      joinedNanos = scheduler.nanoTime();
    }
    return scheduler.nanoTime() - joinedNanos;
  }

  private boolean isMember(String seed, MembershipView view) {
    return view.nodes().stream()
        .filter(each -> each.state() != NodeState.DOWN)
        .anyMatch(each ->
            each.address().equals(seed)
                || Objects.equals(incarnations.get(seed), each.incarnation()));
  }

  /** Asks the addresses of a seed for their incarnations. Blocks during the name lookup. */
  private void identify(String seed, MembershipView view) {
    List<HostPort> addresses = SeedResolver.addressesOf(HostPort.of(seed));
    LongPredicate counts =
        incarnation ->
            addresses.size() == 1
                || view.nodes().stream().anyMatch(each -> each.incarnation() == incarnation);
    var _ =
        CompletableFuture.allOf(
                addresses.stream()
                    .map(each -> identify(seed, each, counts))
                    .toArray(CompletableFuture<?>[]::new))
            .whenComplete((_, _) -> asking.remove(seed));
  }

  private CompletableFuture<?> identify(String seed, HostPort address, LongPredicate counts) {
    return probe
        .ask(address)
        .thenAccept(reply -> {
          if (!(reply instanceof Introduced(_, Introduction introduction))) {
            LOG.debug("No introduction from seed [{}]: [{}]", seed, reply);
          } else if (counts.test(introduction.incarnation())) {
            incarnations.put(seed, introduction.incarnation());
          }
        });
  }
}
