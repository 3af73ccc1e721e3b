package io.cusinart.core.transport;

import io.cusinart.api.NodeId;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.TransportSettings;
import io.cusinart.core.transport.security.AllowedAccounts;
import io.cusinart.core.transport.security.AuditLog;
import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.TlsIdentity;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Accepts and opens a node's streams, over pooled connections. Thread-safe; only {@link #start} and
 * {@link #close} block.
 *
 * <p>A stream has exclusive use of a connection, which carries the next stream afterwards.
 */
public final class StreamManager implements AutoCloseable {

  /** The result of probing an address. */
  public enum Reachability {
    /** A process listens at the port. */
    ACCEPTS,
    /** The connection was refused: no process listens. */
    REFUSES,
    /** There was no answer. */
    SILENT
  }

  /** A handler's registration. Closing it frees the magic. */
  public interface Registration extends AutoCloseable {
    @Override
    void close();
  }

  private final Pipelines pipelines;
  private final EventLoopGroup group;
  private final AuditLog audit = new AuditLog();
  private final StreamHandlerRegistry handlers = new StreamHandlerRegistry(audit);
  private final ConnectionLimits limits = new ConnectionLimits(() -> settings().maxAccepted());
  private final ConnectionRegistry connections = new ConnectionRegistry(handlers, limits);
  private volatile TransportSettings settings;
  private final @Nullable ServerBinding listening;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final Connector connector;
  private final ConnectionPools pools;
  private final ClientRoutes.Parts parts;
  private final ClientRoutes routes;
  private volatile Optional<String> advertisedHost = Optional.empty();

  private StreamManager(
      TransportSettings settings,
      Optional<String> host,
      int port,
      Optional<TlsIdentity> identity,
      AllowedAccounts accounts,
      boolean ofWorker) {
    this.settings = settings;
    if (ofWorker) {
      Lz4Library.preferNative();
    }
    this.pipelines =
        new Pipelines(
            new ChannelBootstraps(identity.orElse(null)),
            connections,
            () -> settings().pool(),
            ZstdLibrary.isReadable(settings.channel().compression(), ofWorker));
    this.group =
        new MultiThreadIoEventLoopGroup(
            settings.effectiveEventLoops(),
            new DefaultThreadFactory("cusinart-transport", true),
            NioIoHandler.newFactory());
    this.connector = new Connector(group, closed::get, pipelines::initialize);
    this.parts =
        new ClientRoutes.Parts(connector, pipelines, new ReverseConnections(connector, audit));
    this.routes = new ClientRoutes(parts);
    this.pools =
        new ConnectionPools(
            () -> settings().pool().connectionsPerPeer(),
            (peer, pool) -> connector.connect(peer, pool, settings().pool()));
    Optional<AllowedAccounts> checked = Optional.of(accounts).filter(_ -> identity.isEmpty());
    try {
      this.listening =
          host.map(each -> new ServerBinding(group, each, port, checked, pipelines)).orElse(null);
    } catch (RuntimeException failed) {
      var _ = group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
      throw failed;
    }
  }

  /**
   * Starts a manager that listens at this address. Blocks until the port is bound.
   *
   * @param port the port; 0 for a free one
   * @param identity if present, all connections use mutual TLS
   * @throws io.cusinart.api.RuntimeFailure.Invalid if the address cannot be bound
   */
  public static StreamManager start(
      TransportSettings settings, String host, int port, Optional<TlsIdentity> identity) {
    return new StreamManager(
        settings, Optional.of(host), port, identity, AllowedAccounts.own(), true);
  }

  /** Starts the manager of a node. That of a client avoids native libraries if the JVM warns. */
  public static StreamManager startForNode(
      NodeSettings node, int port, Optional<TlsIdentity> identity, AllowedAccounts accounts) {
    if (!node.worker()) {
      loadNetty();
    }
    TransportSettings settings = node.kernel().transport();
    return new StreamManager(
        settings, Optional.of(node.bindHost()), port, identity, accounts, node.worker());
  }

  /** Initializes Netty ahead of a client's start, which waits for that. Blocks. */
  public static void loadNetty() {
    NettyClasses.initialize();
  }

  /** Starts a manager that listens at a free port, without TLS. */
  public static StreamManager start(TransportSettings settings, String host) {
    return start(settings, host, 0, Optional.empty());
  }

  /** Creates a manager that opens streams but does not listen, for command-line tools. */
  public static StreamManager clientOnly(
      TransportSettings settings, Optional<TlsIdentity> identity) {
    loadNetty();
    return new StreamManager(settings, Optional.empty(), 0, identity, AllowedAccounts.own(), false);
  }

  /**
   * Returns the address that this manager listens at.
   *
   * @throws IllegalStateException if it does not listen
   */
  public InetSocketAddress address() {
    return listening().address();
  }

  private ServerBinding listening() {
    if (listening == null) {
      throw new IllegalStateException(
          "this StreamManager was created by clientOnly() and does not listen");
    }
    return listening;
  }

  /** Sets the host that other nodes connect to, if it is not the address that is bound. */
  public void advertise(String host) {
    advertisedHost = Optional.of(host);
  }

  /**
   * Returns the address that other nodes connect to. An {@linkplain #advertise advertised} host is
   * not resolved, since its name may have another address on this machine than on theirs.
   */
  public InetSocketAddress advertised() {
    InetSocketAddress bound = address();
    int port = settings.advertisedPort() == 0 ? bound.getPort() : settings.advertisedPort();
    return advertisedHost
        .map(host -> InetSocketAddress.createUnresolved(host, port))
        .orElseGet(() -> new InetSocketAddress(bound.getAddress(), port));
  }

  /**
   * Listens at the same port of another address, and closes the connections of the old one. Blocks.
   *
   * @throws io.cusinart.api.RuntimeFailure.Invalid if the address cannot be bound
   */
  public void moveTo(String host) {
    listening().moveTo(host);
    closePools();
    connections.sayGoodbye("the node has another address");
  }

  /** Returns the current settings. */
  public TransportSettings settings() {
    return settings;
  }

  /** Replaces the settings for new connections. Open ones stay, even beyond a lower limit. */
  public void setSettings(TransportSettings next) {
    settings = next;
  }

  /** Returns the log of rejected peers, which services that check roles share. */
  public AuditLog audit() {
    return audit;
  }

  /**
   * Registers a handler for the streams of all peers with a valid certificate, regardless of their
   * roles. The handler checks the roles itself.
   *
   * @throws IllegalArgumentException if the magic is not 0 to 255
   * @throws IllegalStateException if the magic has a handler
   */
  public Registration registerForAll(int magic, StreamHandler handler) {
    return handlers.register(magic, handler, true);
  }

  /**
   * Registers the handler of streams with this magic, their first byte. With TLS, only peers with
   * the role of a node may open them.
   *
   * @throws IllegalArgumentException if the magic is not 0 to 255
   * @throws IllegalStateException if the magic has a handler; close its registration first
   */
  public Registration registerHandler(int magic, StreamHandler handler) {
    return handlers.register(magic, handler, false);
  }

  /**
   * Opens a stream to a peer, over an idle connection or a new one; waits for a connection if all
   * are in use. Fails with a {@link NegotiationFailure}, at the latest after the negotiation
   * timeout. Does not block.
   *
   * <p>This is for streams that end soon: they share {@code
   * cusinart.transport.connections-per-peer} connections. See {@link #negotiateLongLived} for
   * others.
   *
   * @param peer the peer's address, which must be resolved, since a lookup would block
   * @param greeting bytes for the peer's handler, at most 100 KiB
   * @param listener creates the listener on the event loop, once the peer has accepted the stream
   * @throws IllegalArgumentException if the magic is not 0 to 255 or the greeting is too long
   */
  public <L extends StreamListener> CompletionStage<L> negotiate(
      InetSocketAddress peer, int magic, byte[] greeting, Function<TransportStream, L> listener) {
    return negotiate(peer, Optional.empty(), magic, greeting, listener);
  }

  /**
   * Opens a stream like {@link #negotiate(InetSocketAddress, int, byte[], Function)}, but only to a
   * certain node. With TLS, a connection to a node with another name is closed before anything is
   * sent.
   *
   * @param wanted the expected node; any node if empty
   */
  public <L extends StreamListener> CompletionStage<L> negotiate(
      InetSocketAddress peer,
      Optional<NodeId> wanted,
      int magic,
      byte[] greeting,
      Function<TransportStream, L> listener) {
    return open(peer, false, wanted, new StreamRequest<>(magic, greeting, listener));
  }

  /**
   * Opens a stream like {@link #negotiate(InetSocketAddress, Optional, int, byte[], Function)} that
   * is kept open for as long as both nodes run, such as the channel of a protocol. It does not
   * count towards {@code cusinart.transport.connections-per-peer}; a peer can have {@value
   * ConnectionPools#MAX_LONG_LIVED} such streams.
   */
  public <L extends StreamListener> CompletionStage<L> negotiateLongLived(
      InetSocketAddress peer,
      Optional<NodeId> wanted,
      int magic,
      byte[] greeting,
      Function<TransportStream, L> listener) {
    return open(peer, true, wanted, new StreamRequest<>(magic, greeting, listener));
  }

  /**
   * Opens a long-lived stream to a node of the cluster. Members connect to each other's addresses.
   * A thin client does so if the node confirms its incarnation there, and otherwise uses a relay. A
   * thin client is reached in reverse. Looks up hosts on other threads.
   *
   * @see #negotiateLongLived
   */
  public <L extends StreamListener> CompletionStage<L> negotiateWith(
      PeerId node,
      HostPort advertised,
      int magic,
      byte[] greeting,
      Function<TransportStream, L> listener) {
    var request = new StreamRequest<>(magic, greeting, listener);
    Optional<NodeId> wanted = Optional.of(node.id());
    return routes.appliesTo(node)
        ? open(routes.pool(node, advertised), wanted, request)
        : Connector.resolve(advertised).thenCompose(peer -> open(peer, true, wanted, request));
  }

  /**
   * Lets the limits on inbound connections grow with the number of workers and clients.
   *
   * @param isDefault tests if nobody has set {@code cusinart.transport.max-accepted}
   * @param descriptors supplies the limit of file descriptors, which is not positive if unknown
   */
  public void growLimits(IntSupplier members, BooleanSupplier isDefault, LongSupplier descriptors) {
    limits.follow(new ConnectionLimits.Growth(members, isDefault, descriptors));
  }

  /** Returns the number of inbound connections that are allowed now. */
  public int maxAccepted() {
    return limits.maxAccepted();
  }

  /**
   * Starts to accept reverse connections, and to relay connections to the members. Called once.
   *
   * @param isThin tests if an incarnation is that of a thin client
   */
  public void useMembership(Membership membership, LongPredicate isThin) {
    LongPredicate thin = isThin.or(parts.reverse()::reaches);
    var relay = new RelayService(parts, membership, thin, limits::maxAccepted);
    var _ = membership.onChange(relay::onMembership);
    var _ = registerHandler(RelayService.MAGIC, relay);
    var _ = registerHandler(ReverseConnections.MAGIC, parts.reverse());
    routes.useMembership(membership, thin);
  }

  /**
   * Makes this node connect as a thin client, until the registration is closed.
   *
   * @param seeds at least one address that leads to a worker, which can relay
   */
  public Registration relayThrough(List<HostPort> seeds) {
    routes.useSeeds(seeds);
    return () -> routes.useSeeds(List.of());
  }

  /**
   * Makes this worker reach a thin client in reverse, until the registration is closed.
   *
   * @param lease the client's lease stream, whose certificate its connections must present
   * @param sendToken sends a token to the client, which passes it to {@link #openReverse}; must not
   *     block
   */
  public Registration reachInReverse(PeerId client, TransportStream lease, LongConsumer sendToken) {
    return parts.reverse().register(client, lease.peerIdentity(), sendToken);
  }

  /**
   * Opens the connection that a worker has asked for with this token. The worker then opens streams
   * on it, and notices a failure by its timeout. Does not block.
   */
  public void openReverse(PeerId worker, HostPort advertised, long token) {
    routes.openReverse(worker, advertised, token);
  }

  /**
   * Asks the peers of later connections to tolerate a pause of this node of this length, even if it
   * exceeds {@code cusinart.transport.silence}. Zero asks for nothing.
   */
  public void announcePauses(Duration longest) {
    pipelines.announcePauses(longest);
  }

  /** Replaces the role of a node as the condition for the handlers of {@link #registerHandler}. */
  public void admit(Predicate<PeerIdentity> peers) {
    handlers.admit(peers);
  }

  private <L extends StreamListener> CompletionStage<L> open(
      InetSocketAddress peer,
      boolean longLived,
      Optional<NodeId> wanted,
      StreamRequest<L> request) {
    if (peer.isUnresolved()) {
      return CompletableFuture.failedStage(
          new NegotiationFailure(
              NegotiationFailure.Kind.UNREACHABLE,
              "the host of %s is not known; check the name".formatted(peer)));
    }
    return open(pools.pool(peer, longLived), wanted, request);
  }

  private <L extends StreamListener> CompletionStage<L> open(
      ConnectionPool pool, Optional<NodeId> wanted, StreamRequest<L> request) {
    if (closed.get()) {
      pool.close();
    }
    var opener =
        new StreamOpener<>(
            pool,
            connection ->
                wanted
                    .flatMap(connection::closeIfNot)
                    .map(CompletableFuture::<L>failedFuture)
                    .orElseGet(() -> connection.open(request)));
    scheduleTimeout(opener);
    return opener.start().outcome().minimalCompletionStage();
  }

  private void scheduleTimeout(StreamOpener<?> opener) {
    Duration timeout = settings.pool().negotiateTimeout();
    var late = connector.schedule(timeout.toNanos(), () -> opener.timeOut(timeout.toMillis()));
    if (late != null) {
      var _ = opener.outcome().whenComplete((_, _) -> late.cancel(false));
    }
  }

  /**
   * Makes one attempt to connect to this address, to find out whether a process listens there. Does
   * not block. Returns {@code SILENT} if this manager is closed in the meantime.
   */
  public CompletionStage<Reachability> probe(InetSocketAddress peer) {
    return connector.probe(peer, settings.pool().connectTimeout());
  }

  /**
   * Like {@link #probe(InetSocketAddress)}, on the route of {@link #negotiateWith}. On a thin
   * client, the result is {@code REFUSES} only if the node's port has refused a relay.
   */
  public CompletionStage<Reachability> probe(PeerId node, HostPort advertised) {
    return routes.appliesTo(node)
        ? routes.probe(node, advertised)
        : Connector.resolve(advertised).thenCompose(this::probe);
  }

  /**
   * Closes all connections with a goodbye and listens again at the same port with new settings.
   * Handlers stay registered; streams end and can be opened again. Does not block. Fails with
   * {@link io.cusinart.api.RuntimeFailure.Invalid} if the port cannot be bound: streams to other
   * nodes still work then, and the restart can be repeated.
   *
   * @param next the new settings; the number of event loops cannot change
   */
  public CompletionStage<Void> restart(TransportSettings next) {
    var restarted = new CompletableFuture<Void>();
    if (closed.get()) {
      restarted.completeExceptionally(Connector.closedFailure());
      return restarted.minimalCompletionStage();
    }
    settings = next;
    // Closing and binding block, so they run on their own thread: the event loops have to send the
    // goodbyes.
    Thread.ofVirtual()
        .name("cusinart-transport-restart")
        .start(() -> {
          listening().stop().awaitUninterruptibly();
          closePools();
          connections.sayGoodbye("the transport restarts");
          listening().rebind(restarted);
        });
    return restarted.minimalCompletionStage();
  }

  private void closePools() {
    pools.close();
    routes.closePools();
  }

  /** Returns the number of open connections, inbound and outbound. */
  int connectionCount() {
    return connections.size();
  }

  /** Returns whether a connection that this manager opened to the peer is still open. */
  public boolean isConnectedTo(InetSocketAddress peer) {
    return pooledCount(peer) > 0;
  }

  /** Returns the number of pooled connections to this peer. */
  int pooledCount(InetSocketAddress peer) {
    return pools.size(peer);
  }

  /**
   * Says goodbye to all peers and stops. Blocks for at most three seconds; must not be called on an
   * event loop, which includes listeners. Idempotent.
   */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      if (listening != null) {
        listening.end().awaitUninterruptibly(1, TimeUnit.SECONDS);
      }
      closePools();
      connections.close();
      var _ = group.shutdownGracefully(0, 1_500, TimeUnit.MILLISECONDS);
    }
    group.terminationFuture().awaitUninterruptibly(2, TimeUnit.SECONDS);
  }
}
