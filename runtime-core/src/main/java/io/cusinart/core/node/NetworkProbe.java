package io.cusinart.core.node;

import io.cusinart.core.joining.introductions.IntroductionClient;
import io.cusinart.core.joining.introductions.IntroductionReply.Introduced;
import io.cusinart.core.joining.introductions.IntroductionReply.NoReply;
import io.cusinart.core.joining.introductions.IntroductionReply.NotRunning;
import io.cusinart.core.membership.seeds.AddressProbe;
import io.cusinart.core.membership.seeds.OutsiderWatch;
import io.cusinart.core.membership.seeds.SeedResolver;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The {@link AddressProbe} of a running node. Thread-safe. */
final class NetworkProbe implements AddressProbe {

  private final NodeSettings settings;
  private final IntroductionClient introductions;

  /** The members that have replied at another address than their own, which is asked only once. */
  private final Map<String, Long> aliases = new ConcurrentHashMap<>();

  NetworkProbe(NodeSettings settings, StreamManager streams) {
    this.settings = settings;
    this.introductions = new IntroductionClient(new NodeClient(streams));
  }

  /** Starts and provides the {@link OutsiderWatch} of a worker that may share a seed's name. */
  static void watchOutsiders(RejoinState state, KernelServices node) {
    NodeSettings settings = state.settings();
    if (settings.worker() && sharedNamesOf(settings).findAny().isPresent()) {
      int actorPort = settings.kernel().transport().actorPort();
      state
          .services()
          .provideBuiltIn(
              OutsiderWatch.class, OutsiderWatch.start(node, settings.port(), actorPort));
    }
  }

  private static Stream<HostPort> sharedNamesOf(NodeSettings settings) {
    return settings.seeds().stream()
        .map(HostPort::of)
        .filter(SeedResolver::isName)
        .filter(each -> each.port() == settings.port() && !each.host().equals(settings.host()));
  }

  @Override
  public Optional<Listing> findOwnListing() {
    return sharedNamesOf(settings)
        .map(seed -> new Listing(seed.toString(), SeedResolver.numericAddressesOf(seed)))
        .filter(each -> !Collections.disjoint(each.addresses(), ownAddresses()))
        .findFirst();
  }

  private Set<String> ownAddresses() {
    return SeedResolver.numericAddressesOf(new HostPort(settings.host(), settings.port()));
  }

  @Override
  public CompletionStage<Answer> ask(String address, MembershipView view) {
    aliases.values().removeIf(each -> view.member(each).isEmpty());
    if (aliases.containsKey(address)) {
      return CompletableFuture.completedStage(Answer.MEMBER);
    }
    return CompletableFuture.completedStage(address)
        .thenApply(HostPort::of)
        .thenCompose(each -> introduce(each, view))
        .exceptionally(_ -> Answer.UNREACHABLE);
  }

  private CompletionStage<Answer> introduce(HostPort address, MembershipView view) {
    boolean local =
        address.equals(new HostPort(settings.host(), address.port()))
            || isOnThisMachine(NodeClient.resolve(address).getAddress());
    return introductions
        .ask(address)
        .thenApply(reply ->
            switch (reply) {
              case Introduced(_, Introduction other) -> onIntroduced(address, other, view);
              case NotRunning _ -> local ? Answer.CLOSED : Answer.UNREACHABLE;
              case NoReply _ -> Answer.UNREACHABLE;
            });
  }

  private Answer onIntroduced(HostPort address, Introduction other, MembershipView view) {
    if (view.member(other.incarnation()).isPresent()) {
      aliases.put(address.toString(), other.incarnation());
      return Answer.MEMBER;
    }
    return other.cluster().equals(settings.cluster()) ? Answer.RUNNING : Answer.UNREACHABLE;
  }

  private static boolean isOnThisMachine(InetAddress address) {
    try {
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException _) {
      return false;
    }
  }
}
