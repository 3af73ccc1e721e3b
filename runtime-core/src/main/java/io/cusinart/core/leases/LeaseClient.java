package io.cusinart.core.leases;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.leases.LeaseMessage.Goodbye;
import io.cusinart.core.leases.LeaseMessage.Granted;
import io.cusinart.core.leases.LeaseMessage.Refused;
import io.cusinart.core.leases.LeaseMessage.Request;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.monitoring.MemberProfile;
import io.cusinart.core.membership.seeds.SeedResolver;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.transport.CloseReason;
import io.cusinart.core.transport.NegotiationFailure;
import io.cusinart.core.transport.StreamListener;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.TransportStream;
import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.Role;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lease of one incarnation of a thin client. It fills the client's {@link NodeManager} from the
 * views of the workers, and passes on their facts. Thread-safe; never blocks.
 */
public final class LeaseClient {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseClient.class);

  /** The time for the workers to confirm a goodbye. */
  private static final Duration GOODBYE_TIMEOUT = Duration.ofSeconds(2);

  private static final Executor ON_VIRTUAL_THREADS =
      task -> Thread.ofVirtual().name("cusinart-lease").start(task);

  /**
   * The client that asks for a lease.
   *
   * @param cluster the name of the cluster; empty for any
   * @param seeds {@code HOST:PORT} of workers, load balancers or tunnels; a name stands for all its
   *     addresses
   * @param rejoins whether an earlier incarnation has had the name, which then is not checked
   * @param timeout the time for which seeds that are not ready are asked again
   */
  public record Candidate(
      Optional<String> cluster,
      NodeInfo self,
      MemberProfile profile,
      List<String> seeds,
      boolean rejoins,
      Duration timeout) {
    /** Copies the seeds. */
    public Candidate {
      seeds = List.copyOf(seeds);
    }
  }

  /**
   * The parts of the node that a lease uses.
   *
   * @param facts receives all facts after each change, one call after the other; may block
   */
  public record Parts(StreamManager streams, NodeManager nodes, Consumer<Collection<Fact>> facts) {}

  private final Candidate candidate;
  private final Parts parts;
  private final LeaseChannel.LeaseTransport transport;
  private final LeaseThread thread;
  private final LeaseHolder holder;
  private final CompletableFuture<Void> listed = new CompletableFuture<>();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final Set<LeaseChannel> unclosed = ConcurrentHashMap.newKeySet();
  private volatile boolean finished;
  private volatile String cluster;
  private volatile String leader = "";

  // The following fields are used only on the lease thread.
  private CompletionStage<Void> factsApplied = CompletableFuture.completedStage(null);
  private RuntimeException startFailure =
      new RuntimeFailure.Unavailable("the client was closed while it was starting", Duration.ZERO);
  private boolean lost;
  private boolean ending;

  private LeaseClient(Candidate candidate, Parts parts) {
    this.candidate = candidate;
    this.parts = parts;
    this.cluster = candidate.cluster().orElse("");
    this.transport = new LeaseChannel.LeaseTransport(parts.streams());
    this.thread = transport.thread();
    this.holder =
        new LeaseHolder(candidate, isDebugged(), parts.nodes(), System::nanoTime, new Effects());
  }

  /** Starts to ask the seeds for a lease. */
  public static LeaseClient start(Candidate candidate, Parts parts) {
    var client = new LeaseClient(candidate, parts);
    client.run(client.holder::askSeeds);
    client.thread.after(LeaseHolder.TICK, client::tick);
    return client;
  }

  /** Returns whether this JVM has an agent by which a debugger can suspend it. */
  public static boolean isDebugged() {
    return hasDebugAgent(ManagementFactory.getRuntimeMXBean().getInputArguments());
  }

  static boolean hasDebugAgent(List<String> jvmArguments) {
    return jvmArguments.stream()
        .anyMatch(each ->
            each.startsWith("-agentlib:jdwp")
                || each.startsWith("-Xrunjdwp")
                || (each.startsWith("-agentpath:") && each.contains("jdwp")));
  }

  /** Returns the length of this JVM's lease if the workers have this {@code remove-after}. */
  public static Duration lengthOfLease(Duration removeAfter) {
    return LeaseTimes.lengthOf(isDebugged(), removeAfter);
  }

  /**
   * Returns a stage that completes when the registry has this client and a view, the facts have
   * been applied, and the reachable workers list the client. It fails with {@link
   * LeaseRefusedException}, {@link RuntimeFailure.Unavailable} or {@link RuntimeFailure.Invalid};
   * the lease has ended by then.
   */
  public CompletionStage<Void> whenListed() {
    return listed.minimalCompletionStage();
  }

  /**
   * Returns a stage that completes when the lease has ended and the registry no longer changes:
   * with true if it was lost or abandoned, with false if it was closed or never began.
   */
  public CompletionStage<Boolean> whenEnded() {
    return ended.minimalCompletionStage();
  }

  /** Returns the name of the cluster; empty while it is not known. */
  public String cluster() {
    return cluster;
  }

  /** Returns the address of the leader for membership changes, or an empty string. */
  public String leader() {
    return leader;
  }

  /** Publishes a fact to all nodes. */
  public void publish(Fact fact) {
    run(() -> holder.publish(fact));
  }

  /** Ends the lease as if the workers had. */
  public void abandon() {
    run(() -> holder.lose("it has given up its lease"));
  }

  /** Says goodbye to the workers, and returns {@link #whenEnded}. Idempotent. */
  public CompletionStage<Boolean> close() {
    run(holder::leave);
    return whenEnded();
  }

  private void tick() {
    thread.after(LeaseHolder.TICK, this::tick);
    step(holder::tick);
  }

  private void run(Runnable event) {
    thread.execute(() -> step(event));
  }

  private void step(Runnable event) {
    event.run();
    cluster = holder.cluster();
    leader = holder.leader();
    if (holder.hasLeft()) {
      finish();
    } else if (holder.hasEnded() && !ending) {
      ending = true;
      thread.after(GOODBYE_TIMEOUT, this::finish);
    }
  }

  private void finish() {
    if (finished) {
      return;
    }
    finished = true;
    thread.close();
    unclosed.forEach(LeaseChannel::close);
    boolean wasLost = lost;
    RuntimeException failure = startFailure;
    ON_VIRTUAL_THREADS.execute(() -> {
      ended.complete(wasLost);
      listed.completeExceptionally(failure);
    });
  }

  private final class Effects implements LeaseHolder.Actions {
    @Override
    public void resolveSeeds() {
      ON_VIRTUAL_THREADS.execute(() -> {
        List<String> seeds = SeedResolver.expand(candidate.seeds());
        run(() -> holder.onSeeds(seeds));
      });
    }

    @Override
    public void connect(ClientStream stream, Request request) {
      byte[] greeting = LeaseCodec.toBytes(request);
      HostPort address = HostPort.of(stream.address());
      var opening = new OpenedLease(stream);
      CompletionStage<StreamListener> opened =
          stream
              .grantor()
              .map(worker -> PeerId.of(worker.entry().node()))
              .map(worker ->
                  parts
                      .streams()
                      .negotiateWith(
                          worker, address, LeaseCodec.MAGIC, greeting, opening::listenTo))
              .orElseGet(() ->
                  CompletableFuture.supplyAsync(
                          () -> new InetSocketAddress(address.host(), address.port()),
                          ON_VIRTUAL_THREADS)
                      .thenCompose(seed ->
                          parts
                              .streams()
                              .negotiateLongLived(
                                  seed,
                                  Optional.empty(),
                                  LeaseCodec.MAGIC,
                                  greeting,
                                  opening::listenTo)));
      var _ =
          opened.whenComplete((_, failed) -> {
            if (failed != null) {
              opening.onFailed(NegotiationFailure.causeOf(failed));
            }
          });
    }

    @Override
    public void openReverse(NodeInfo worker, long token) {
      parts.streams().openReverse(PeerId.of(worker), HostPort.of(worker.address()), token);
    }

    @Override
    public void onFacts(List<Fact> facts) {
      factsApplied =
          factsApplied
              .thenRunAsync(() -> parts.facts().accept(facts), ON_VIRTUAL_THREADS)
              .exceptionally(failed -> {
                LOG.error("The facts of the cluster could not be applied", failed);
                return null;
              });
    }

    @Override
    public void onListed() {
      var _ = factsApplied.thenRunAsync(() -> listed.complete(null), ON_VIRTUAL_THREADS);
    }

    @Override
    public void onStartFailed(RuntimeException failure) {
      startFailure = failure;
    }

    @Override
    public void onLost(String reason) {
      LOG.warn("Client [{}] has lost its lease: {}", candidate.self().id(), reason);
      lost = true;
    }
  }

  /** Passes the events of one stream to the holder. */
  private final class OpenedLease implements LeaseChannel.Receiver {
    private final ClientStream stream;
    private volatile Optional<PeerIdentity> identity = Optional.empty();

    OpenedLease(ClientStream stream) {
      this.stream = stream;
    }

    StreamListener listenTo(TransportStream opened) {
      identity = opened.peerIdentity();
      var channel = new LeaseChannel(opened, transport, this);
      unclosed.add(channel);
      thread.execute(() -> stream.onOpened(channel));
      if (finished) {
        // The worker closes the stream when it reads the goodbye.
        channel.send(new Goodbye());
      }
      return channel.listener();
    }

    void onFailed(Throwable cause) {
      if (cause instanceof NegotiationFailure refused && refused.isAccountRefused()) {
        String why = String.valueOf(refused.getMessage()).replaceFirst(".*? refuses: ", "");
        run(() -> holder.onMessage(stream, new Refused(Refused.Cause.INVALID, why)));
        return;
      }
      Optional<NegotiationFailure.Kind> kind =
          cause instanceof NegotiationFailure known ? Optional.of(known.kind()) : Optional.empty();
      boolean old = kind.equals(Optional.of(NegotiationFailure.Kind.STREAM_REFUSED));
      String reason =
          kind.equals(Optional.of(NegotiationFailure.Kind.CONNECTION_REFUSED))
              ? SeedRounds.NOT_LISTENING
              : String.valueOf(cause.getMessage());
      run(() -> holder.onClosed(stream, old, reason));
    }

    @Override
    public void onMessage(LeaseChannel channel, LeaseMessage message) {
      if (message instanceof Granted granted && !isOf(granted.worker().node().id())) {
        step(() -> holder.onClosed(stream, false, "its certificate is not that of a worker"));
      } else {
        if (message instanceof Granted granted) {
          // The workers' setting counts, which may differ from the client's own.
          parts
              .streams()
              .announcePauses(lengthOfLease(Duration.ofMillis(granted.removeAfterMillis())));
        }
        step(() -> holder.onMessage(stream, message));
      }
    }

    private boolean isOf(NodeId worker) {
      return identity.map(each -> each.may(Role.NODE) && each.mayBeNamed(worker)).orElse(true);
    }

    @Override
    public void onClosed(LeaseChannel channel, CloseReason reason) {
      unclosed.remove(channel);
      step(() -> holder.onClosed(stream, false, reason.detail()));
    }
  }
}
