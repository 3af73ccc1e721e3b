package io.cusinart.core.leases;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/** Processes and TCP streams in simulated time. Processes pause and die, and links fail one way. */
final class SimulatedHosts {
  static final Duration STEP = Duration.ofMillis(250);

  /** A process, whose events wait while it is paused. */
  final class Host {
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private final List<End> ends = new ArrayList<>();
    private long resumesNanos;
    private boolean dead;

    boolean isRunning() {
      return !dead && nowNanos >= resumesNanos;
    }

    boolean isDead() {
      return dead;
    }

    void pause(Duration time) {
      resumesNanos = Math.max(resumesNanos, nowNanos + time.toNanos());
      at(time, this::runWaiting);
    }

    /** Ends the process; its operating system resets the connections. */
    void kill() {
      dead = true;
      List.copyOf(ends).forEach(End::close);
    }

    void after(Duration delay, Runnable event) {
      at(delay, () -> run(event));
    }

    void every(Duration interval, Runnable event) {
      after(
          interval,
          () -> {
            every(interval, event);
            event.run();
          });
    }

    private void run(Runnable event) {
      waiting.add(event);
      runWaiting();
    }

    private void runWaiting() {
      while (isRunning() && !waiting.isEmpty()) {
        waiting.remove().run();
      }
    }
  }

  /** One end of a stream. What it sends arrives in order, as soon as the link works. */
  final class End implements LeaseLink {
    private final Host host;
    private final Queue<Runnable> unsent = new ArrayDeque<>();
    private End peer = this;
    private Consumer<LeaseMessage> onMessage = _ -> {};
    private Consumer<Boolean> onClosed = _ -> {};
    private Duration tolerance = Duration.ofSeconds(10);
    private long silentNanos;
    private long stalledUntilNanos;
    private boolean closed;

    End(Host host) {
      this.host = host;
      host.ends.add(this);
      open.add(this);
    }

    /** Sets the receivers; {@code closing} gets false if this end has given up for silence. */
    void listen(Duration silence, Consumer<LeaseMessage> messages, Consumer<Boolean> closing) {
      tolerance = silence;
      onMessage = messages;
      onClosed = closing;
    }

    /** Runs an event at the other end, after everything that was sent before. */
    void transmit(Runnable event) {
      unsent.add(event);
      at(latency(), this::flush);
    }

    boolean isClosed() {
      return closed;
    }

    private boolean delivers() {
      return nowNanos >= stalledUntilNanos && connects(host, peer.host);
    }

    private void flush() {
      while (!unsent.isEmpty() && delivers()) {
        peer.host.run(unsent.remove());
      }
    }

    @Override
    public boolean send(LeaseMessage message) {
      if (!closed) {
        sent.add(message);
        transmit(() -> peer.receive(message));
      }
      return !closed;
    }

    private void receive(LeaseMessage message) {
      if (!closed) {
        onMessage.accept(message);
      }
    }

    @Override
    public void sendLast(LeaseMessage message) {
      send(message);
      host.after(Duration.ofSeconds(5), this::close);
    }

    @Override
    public void close() {
      close(true);
    }

    private void close(boolean reset) {
      if (!closed) {
        closed = true;
        host.ends.remove(this);
        host.after(Duration.ZERO, () -> onClosed.accept(reset));
        transmit(peer::close);
      }
    }

    /** Gives up like the transport if pings are not answered, not counting the own pauses. */
    private void step() {
      flush();
      boolean answered = peer.host.isRunning() && delivers() && peer.delivers();
      silentNanos = answered ? 0 : silentNanos + (host.isRunning() ? STEP.toNanos() : 0);
      if (silentNanos > tolerance.toNanos()) {
        close(false);
      }
    }
  }

  private record Event(long nanos, long number, Runnable action) {}

  private record Link(Host from, Host to) {}

  /** All messages of lease streams. */
  final List<LeaseMessage> sent = new ArrayList<>();

  private final Random random;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::number));
  private final Set<Link> cut = new HashSet<>();
  private final List<End> open = new ArrayList<>();
  private long nowNanos;
  private long scheduled;

  SimulatedHosts(Random random) {
    this.random = random;
    new Host()
        .every(
            STEP,
            () -> {
              List.copyOf(open).forEach(End::step);
              open.removeIf(each -> each.closed && each.unsent.isEmpty());
            });
  }

  long nanoTime() {
    return nowNanos;
  }

  Host addHost() {
    return new Host();
  }

  Duration latency() {
    return Duration.ofMillis(1 + random.nextInt(20));
  }

  /** Opens a connection, and returns the end of {@code from} and that of {@code to}. */
  List<End> connect(Host from, Host to) {
    var near = new End(from);
    var far = new End(to);
    near.peer = far;
    far.peer = near;
    return List.of(near, far);
  }

  /** Resets the connections between two hosts, and loses what is in transit. */
  void reset(Host one, Host other) {
    for (End end : List.copyOf(one.ends)) {
      if (end.peer.host.equals(other)) {
        end.unsent.clear();
        end.peer.unsent.clear();
        end.peer.close();
        end.close();
      }
    }
  }

  /** Breaks the connections of a client to a worker as their relay does: without a reset. */
  void breakRelayed(Host client, Host worker) {
    for (End end : List.copyOf(client.ends)) {
      if (end.peer.host.equals(worker)) {
        end.peer.close(false);
      }
    }
  }

  /** Delays what one host sends to another on their present connections. New ones work. */
  void stall(Host from, Host to, Duration time) {
    from.ends.stream()
        .filter(each -> each.peer.host.equals(to))
        .forEach(each -> each.stalledUntilNanos = nowNanos + time.toNanos());
  }

  boolean connects(Host from, Host to) {
    return !cut.contains(new Link(from, to));
  }

  void cutOneWay(Host from, Host to) {
    cut.add(new Link(from, to));
  }

  void cut(Host one, Host other) {
    cutOneWay(one, other);
    cutOneWay(other, one);
  }

  void heal() {
    cut.clear();
  }

  void at(Duration delay, Runnable action) {
    events.add(new Event(nowNanos + delay.toNanos(), scheduled++, action));
  }

  void runFor(Duration time) {
    long endNanos = nowNanos + time.toNanos();
    while (events.element().nanos() <= endNanos) {
      Event next = events.remove();
      nowNanos = next.nanos();
      next.action().run();
    }
    nowNanos = endNanos;
  }
}
