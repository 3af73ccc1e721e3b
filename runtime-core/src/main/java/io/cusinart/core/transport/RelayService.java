package io.cusinart.core.transport;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.settings.HostPort;
import io.netty.buffer.ByteBuf;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Connects a peer to the incarnation that it names: to this node, or, if this node is a worker, to
 * another member, by copying bytes. The address comes from this node's membership, so a peer cannot
 * reach anything else through it. Thread-safe; never blocks.
 */
final class RelayService implements StreamHandler {

  static final int MAGIC = 'Y';

  private final ClientRoutes.Parts parts;
  private final Membership membership;
  private final LongPredicate isThin;
  private final IntSupplier maxRelayed;

  /** The sockets of the peers, with the incarnations that they are connected to. */
  private final Map<RawSocket, Long> relayed = new ConcurrentHashMap<>();

  RelayService(
      ClientRoutes.Parts parts,
      Membership membership,
      LongPredicate isThin,
      IntSupplier maxRelayed) {
    this.parts = parts;
    this.membership = membership;
    this.isThin = isThin;
    this.maxRelayed = maxRelayed;
  }

  @Override
  public StreamListener accept(TransportStream stream, ByteBuf opening) {
    long wanted = SocketHandover.argumentOf(opening);
    MembershipView view = membership.now();
    if (wanted == view.self().incarnation()) {
      return new SocketHandover(socket -> {
        var _ = socket.answer(SocketHandover.Outcome.DIRECT);
        var _ = parts.pipelines().startConnection(socket, null);
      });
    }
    if (find(view, view.self().incarnation()).filter(NodeInfo::worker).isEmpty()) {
      throw new StreamRejectedException("it is another node, and no worker that could relay");
    }
    NodeInfo target =
        find(view, wanted)
            .orElseThrow(
                () -> new StreamRejectedException("it is another node, and knows no such member"));
    if (relayed.size() >= maxRelayed.getAsInt()) {
      throw new StreamRejectedException(
          String.format(
              Locale.ROOT,
              "it relays %d connections, the limit (cusinart.transport.max-accepted)",
              maxRelayed.getAsInt()));
    }
    return new SocketHandover(socket -> relay(socket, target));
  }

  private static Optional<NodeInfo> find(MembershipView view, long incarnation) {
    return view.nodes().stream()
        .filter(each -> each.incarnation() == incarnation && each.state() != NodeState.DOWN)
        .findFirst();
  }

  private void relay(RawSocket caller, NodeInfo target) {
    relayed.put(caller, target.incarnation());
    caller.channel().closeFuture().addListener(_ -> relayed.remove(caller));
    var _ = connect(target).whenComplete((callee, failed) -> join(caller, callee, failed));
  }

  private CompletableFuture<RawSocket> connect(NodeInfo target) {
    var times = parts.pipelines().times();
    if (!isThin.test(target.incarnation())) {
      return parts.connector().openSocket(HostPort.of(target.address()), times.connectTimeout());
    }
    return parts
        .reverse()
        .request(PeerId.of(target), times.negotiateTimeout())
        .thenCompose(
            socket -> socket.answer(SocketHandover.Outcome.RELAYED).thenApply(_ -> socket));
  }

  private void join(RawSocket caller, @Nullable RawSocket callee, @Nullable Throwable failed) {
    if (callee == null) {
      boolean refused = failed != null && Connector.isRefusal(failed);
      var _ =
          caller.answer(refused ? SocketHandover.Outcome.REFUSED : SocketHandover.Outcome.SILENT);
    } else {
      // The callee's bytes are copied only after the answer, which they must not overtake.
      var _ =
          caller
              .answer(SocketHandover.Outcome.RELAYED)
              .whenComplete(
                  (_, _) -> Splice.join(caller, callee, parts.pipelines().times().silence()));
    }
  }

  /**
   * Closes the connections to nodes that are no longer members. Other connections need no timeout
   * here, because their ends close them when they hear nothing.
   */
  void onMembership(MembershipView view) {
    relayed.forEach((socket, target) -> {
      if (view.member(target).isEmpty()) {
        socket.close();
      }
    });
  }
}
