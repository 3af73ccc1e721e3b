package io.cusinart.core.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.support.mailbox.HoldingQueue;
import io.cusinart.core.transport.resumption.ChannelSession;
import io.cusinart.core.transport.resumption.Envelope;
import io.cusinart.core.transport.resumption.KeptBytes;
import io.cusinart.core.transport.resumption.SessionId;
import io.cusinart.core.transport.resumption.SessionLink;
import io.cusinart.core.transport.resumption.SessionRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The at-most-once tasks of a simulated client on one worker, over the real sessions and queues.
 * Channels open late, and those that the client has given up still deliver their messages.
 */
final class SimulatedTasks {

  private static final Duration SILENCE = Duration.ofSeconds(10);
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration QUERY_INTERVAL = Duration.ofSeconds(5);

  /** The ability of both ends to send a message again. */
  enum Peers {
    CURRENT,
    /** Most orders and results exceed the limit of kept bytes. */
    AT_THE_LIMIT,
    /** The channel has no session. */
    RELEASED
  }

  enum Kind {
    ORDER,
    QUERY,
    RESULT,
    MISSING
  }

  private record Message(Kind kind, int task) {
    int bytes() {
      return kind == Kind.ORDER || kind == Kind.RESULT ? 100_000 : 0;
    }
  }

  final LeaseSimulation.Worker worker;
  final Set<Integer> open = new HashSet<>();
  final Map<Integer, Kind> outcomes = new HashMap<>();

  private final SimulatedHosts hosts;
  private final LeaseSimulation.Client client;
  private final Peers peers;
  private final Random random;
  private final Set<Integer> started = new HashSet<>();
  private final Set<Integer> running = new HashSet<>();
  private final HoldingQueue<Message> replies =
      new HoldingQueue<>(Message::bytes, new HoldingQueue.SharedLimit(Long.MAX_VALUE));
  private final ChannelSession<Message, Message> requests;
  private final SessionRegistry<Message, Message> sessions;
  private int submitted;
  private int attempts;
  private long nextAttemptNanos;

  SimulatedTasks(
      LeaseSimulation cluster,
      LeaseSimulation.Client client,
      LeaseSimulation.Worker worker,
      Peers peers,
      Random random) {
    this.hosts = cluster.hosts;
    this.client = client;
    this.worker = worker;
    this.peers = peers;
    this.random = random;
    this.requests = createSession();
    this.sessions = new SessionRegistry<>(this::createSession);
    client.host.every(SimulatedHosts.STEP, this::connectIfNeeded);
    client.host.every(
        QUERY_INTERVAL, () -> open.forEach(each -> requests.send(new Message(Kind.QUERY, each))));
    worker.host.every(
        SimulatedHosts.STEP,
        () -> {
          replies.sendHeld();
          sessions.sweep(worker.nodes::isThin);
        });
  }

  private ChannelSession<Message, Message> createSession() {
    return peers == Peers.RELEASED
        ? ChannelSession.unnumbered(Message::bytes)
        : ChannelSession.resumable(
            Message::bytes,
            new KeptBytes(peers == Peers.CURRENT ? Long.MAX_VALUE : 0),
            each -> each);
  }

  /** Sends a task, unless it would have to wait on the client. */
  void submit() {
    if (!client.holder.hasEnded() && requests.send(new Message(Kind.ORDER, ++submitted))) {
      open.add(submitted);
    }
  }

  boolean keepsNothing() {
    return requests.isAcknowledged() && sessions.areAcknowledged(_ -> true);
  }

  private void connectIfNeeded() {
    if (requests.isConnected()
        || hosts.nanoTime() < nextAttemptNanos
        || worker.host.isDead()
        || client.holder.hasEnded()
        || !hosts.connects(client.host, worker.host)
        || !hosts.connects(worker.host, client.host)) {
      return;
    }
    nextAttemptNanos = hosts.nanoTime() + OPEN_TIMEOUT.toNanos();
    int attempt = ++attempts;
    List<SimulatedHosts.End> ends = hosts.connect(client.host, worker.host);
    var near = new Link(client.host, ends.getFirst(), SILENCE);
    var far = new Link(worker.host, ends.getLast(), LeaseSimulation.REMOVE_AFTER);
    near.peer = far;
    far.peer = near;
    near.end.transmit(() -> accept(far, () -> onOpened(near, attempt)));
  }

  private void accept(Link link, Runnable opened) {
    if (link.isClosed() || !worker.lists(client)) {
      link.close();
      return;
    }
    link.end.transmit(opened);
    sessions.open(
        new SessionId(client.info.incarnation(), 1),
        session -> {
          link.receiver = frame -> session.receive(frame, all -> all.forEach(this::onRequest));
          replies.useChannel(session::send);
          return link;
        });
  }

  private void onOpened(Link link, int attempt) {
    if (attempt < attempts) {
      link.close();
    } else {
      nextAttemptNanos = 0;
      link.receiver = frame -> requests.receive(frame, all -> all.forEach(this::onReply));
      requests.use(link);
    }
  }

  private void onRequest(Message request) {
    int task = request.task();
    if (request.kind() == Kind.ORDER) {
      assertThat(started.add(task)).as("a task starts at most once").isTrue();
      running.add(task);
      worker.host.after(
          Duration.ofMillis(random.nextInt(3_000)),
          () -> {
            replies.send(new Message(Kind.RESULT, task));
            running.remove(task);
          });
    } else if (!running.contains(task)) {
      replies.send(new Message(Kind.MISSING, task));
    }
  }

  private void onReply(Message reply) {
    if (open.remove(reply.task())) {
      outcomes.put(reply.task(), reply.kind());
    }
  }

  /** A channel whose send queue is full at random times. */
  private final class Link implements SessionLink<Message> {
    private final SimulatedHosts.Host host;
    private final SimulatedHosts.End end;
    private Link peer = this;
    private Consumer<List<Envelope<Message>>> receiver = _ -> {};

    Link(SimulatedHosts.Host host, SimulatedHosts.End end, Duration silence) {
      this.host = host;
      this.end = end;
      end.listen(silence, _ -> {}, _ -> {});
    }

    @Override
    public boolean accepts(int bytes) {
      return !isClosed();
    }

    @Override
    public boolean send(Envelope<Message> envelope) {
      boolean sent = !isClosed() && random.nextInt(50) > 0;
      if (sent) {
        // Even a closed end receives, like an event loop that has not handled the close yet.
        end.transmit(() -> peer.receiver.accept(List.of(envelope)));
      }
      return sent;
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
      host.after(delay, task);
    }

    @Override
    public boolean isClosed() {
      return end.isClosed();
    }

    @Override
    public void close() {
      end.close();
    }
  }
}
