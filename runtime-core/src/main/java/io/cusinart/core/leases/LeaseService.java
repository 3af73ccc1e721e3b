package io.cusinart.core.leases;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.leases.LeaseMessage.OpenStream;
import io.cusinart.core.leases.LeaseMessage.Refused;
import io.cusinart.core.leases.LeaseMessage.Request;
import io.cusinart.core.membership.DebuggedMembers;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.Peers;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.services.Registration;
import io.cusinart.core.transport.CloseReason;
import io.cusinart.core.transport.StreamListener;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.TransportStream;
import io.cusinart.core.transport.security.PeerIdentity;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Grants leases to thin clients, and sends them the worker's view of the cluster. Lasts through all
 * incarnations of a worker. Thread-safe; only {@link #close} blocks.
 */
public final class LeaseService implements AutoCloseable {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
  private static final int MAX_PENDING_CALLS = 16;
  private static final int MAX_BYTES = 4 * 1_024 * 1_024;

  static final PeerProtocol<LeaseInquiries.Inquiry, LeaseInquiries.Answer> PROTOCOL =
      new PeerProtocol<>(
          "cusinart-leases",
          RecordCodec.of(LeaseInquiries.Inquiry.class),
          RecordCodec.of(LeaseInquiries.Answer.class),
          new PeerProtocol.Limits(CALL_TIMEOUT, MAX_PENDING_CALLS, MAX_BYTES, MAX_BYTES));

  private final LeaseChannel.LeaseTransport transport;
  private final LeaseThread thread;
  private final NodeManager nodes;
  private final boolean shipping;
  private final LeaseGrantor grantor;
  private final Registration listening;
  private final AtomicBoolean changesPending = new AtomicBoolean();
  private volatile @Nullable PeerClient<LeaseInquiries.Inquiry, LeaseInquiries.Answer> workers;

  /** Used only on the lease thread. */
  private boolean ticking;

  /**
   * Creates the service of a worker, which asks clients to try again until it is attached.
   *
   * @param shipping whether the worker runs shipped code, and so accepts the role deploy
   */
  public LeaseService(
      String cluster,
      StreamManager streams,
      NodeManager nodes,
      Supplier<Duration> removeAfter,
      boolean shipping) {
    this.transport = new LeaseChannel.LeaseTransport(streams);
    this.thread = transport.thread();
    this.nodes = nodes;
    this.shipping = shipping;
    var terms = new LeaseTable.Terms(cluster, removeAfter, () -> streams.settings().maxAccepted());
    this.grantor = LeaseGrantor.create(terms, nodes, System::nanoTime, this::call);
    this.listening = nodes.onChange(_ -> onNodesChanged());
    if (Boolean.getBoolean(DebuggedMembers.PROPERTY)) {
      // A worker that is stepped through does not run for long enough to accept a new connection.
      streams.announcePauses(LeaseTimes.DEBUGGER_LEASE);
    }
    var _ = streams.registerForAll(LeaseCodec.MAGIC, this::accept);
  }

  /** Starts to answer the other workers, and allows calls to them. Must be called once. */
  public void register(Peers peers) {
    workers = peers.register(PROTOCOL, this::answer);
  }

  /**
   * Starts to grant leases for an incarnation that has become a member.
   *
   * @param publish publishes a client's fact to the cluster; must not block
   * @param leader supplies the address of the leader for membership changes
   */
  public void attach(NodeInfo self, Consumer<Fact> publish, Supplier<String> leader) {
    var source = new ViewPublisher.Source(self.incarnation(), publish, leader);
    thread.execute(() -> grantor.setSource(source));
  }

  /** Sets all facts of the cluster, which are passed on to the clients. */
  public void setFacts(Collection<Fact> facts) {
    List<Fact> copy = List.copyOf(facts);
    thread.execute(() -> grantor.views().setFacts(copy));
  }

  /** Tells the clients that the incarnation has ended. Idempotent. */
  public void detach() {
    thread.execute(() -> grantor.setSource(ViewPublisher.Source.NONE));
  }

  /** Detaches the service for good. Waits briefly, so that the transport can be closed next. */
  @Override
  public void close() {
    listening.close();
    detach();
    thread.close();
    thread.awaitClosed(CLOSE_TIMEOUT);
  }

  private void onNodesChanged() {
    if (changesPending.compareAndSet(false, true)) {
      thread.execute(() -> thread.after(grantor.views().delay(), this::publishChanges));
    }
  }

  private void publishChanges() {
    changesPending.set(false);
    grantor.onNodesChanged();
  }

  private void startTicking() {
    if (!ticking) {
      ticking = true;
      thread.after(LeaseTable.TICK, this::tick);
    }
  }

  private void tick() {
    boolean again = true;
    try {
      again = grantor.tick();
    } finally {
      ticking = false;
      if (again) {
        startTicking();
      }
    }
  }

  private void call(
      PeerId worker,
      LeaseInquiries.Inquiry inquiry,
      Consumer<Optional<LeaseInquiries.Answer>> then) {
    var registered = workers;
    if (registered == null) {
      thread.execute(() -> then.accept(Optional.empty()));
    } else {
      var _ =
          registered
              .call(worker, inquiry)
              .whenCompleteAsync((answer, _) -> then.accept(Optional.ofNullable(answer)), thread);
    }
  }

  private CompletionStage<LeaseInquiries.Answer> answer(
      PeerId from, LeaseInquiries.Inquiry inquiry) {
    if (nodes.isThin(from.incarnation()) || !nodes.isMember(from.incarnation())) {
      return CompletableFuture.failedStage(
          new RuntimeFailure.Unavailable("only members can end leases", Duration.ZERO));
    }
    return CompletableFuture.supplyAsync(() -> grantor.inquiries().answer(inquiry), thread);
  }

  private StreamListener accept(TransportStream stream, ByteBuf opening) {
    byte[] greeting = ByteBufUtil.getBytes(opening);
    var accepted = new AcceptedLease(stream);
    var channel = new LeaseChannel(stream, transport, accepted);
    thread.execute(() -> accepted.admit(channel, greeting));
    return channel.listener();
  }

  /** A stream that a client has opened. Used on the lease thread. */
  private final class AcceptedLease implements LeaseChannel.Receiver {
    private final TransportStream stream;
    private final Optional<PeerIdentity> identity;
    private Optional<Long> client = Optional.empty();
    private Runnable unregister = () -> {};

    AcceptedLease(TransportStream stream) {
      this.stream = stream;
      this.identity = stream.peerIdentity();
    }

    void admit(LeaseChannel channel, byte[] greeting) {
      Optional<Request> read = LeaseCodec.readGreeting(greeting);
      if (read.isEmpty()) {
        channel.sendLast(
            new Refused(Refused.Cause.INVALID, "the request is malformed or too large"));
        return;
      }
      Request request = read.get();
      Optional<Refused> refusal =
          authorize(request.client().id()).or(() -> grantor.table().check(request, identity));
      if (refusal.isPresent()) {
        channel.sendLast(refusal.get());
        return;
      }
      client = Optional.of(request.client().incarnation());
      unregister =
          transport
                  .streams()
                  .reachInReverse(
                      PeerId.of(request.client()),
                      stream,
                      token -> channel.send(new OpenStream(token)))
              ::close;
      grantor.table().grant(request, identity, channel);
      startTicking();
    }

    private Optional<Refused> authorize(NodeId name) {
      if (identity.isEmpty()) {
        return Optional.empty();
      }
      PeerIdentity peer = identity.get();
      if (peer.mayBeClient(shipping) && peer.mayBeNamed(name)) {
        return Optional.empty();
      }
      String why =
          peer.mayBeClient(shipping)
              ? "the certificate of %s is not valid for the name %s".formatted(peer.name(), name)
              : "a client needs a certificate with the role node, or deploy on workers with code shipping";
      transport
          .streams()
          .audit()
          .refused(peer.described() + " at " + stream.peer(), "a lease", why);
      return Optional.of(new Refused(Refused.Cause.INVALID, why));
    }

    @Override
    public void onMessage(LeaseChannel channel, LeaseMessage message) {
      client.ifPresent(each -> grantor.table().onMessage(each, channel, message));
    }

    @Override
    public void onClosed(LeaseChannel channel, CloseReason reason) {
      unregister.run();
      boolean reset = reason.kind() != CloseReason.Kind.SILENT;
      client.ifPresent(each -> grantor.table().onClosed(each, channel, reset));
    }
  }
}
