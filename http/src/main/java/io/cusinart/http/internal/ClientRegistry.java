package io.cusinart.http.internal;

import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MemoryBudget;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of all ports of a node. When memory or file descriptors run short, it disconnects
 * the clients that hold them without using them, on whichever port. Thread-safe.
 */
final class ClientRegistry {

  private static final Logger LOG = LoggerFactory.getLogger(ClientRegistry.class);
  private static final long SCAN_INTERVAL_NANOS = Duration.ofMillis(50).toNanos();
  private static final long LOG_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  private static final String CHECK = "clients";

  /** The time for which the health check reports that memory was short. */
  private static final long WARNING_NANOS = Duration.ofSeconds(10).toNanos();

  /** Connections that each port may have, even if the others have used up the descriptors. */
  private static final int MIN_CONNECTIONS = 16;

  private record Candidate(BufferLease lease, ClientActivity activity) {}

  private record Waiter(
      BufferLease lease, long bytes, long deadlineNanos, CompletableFuture<Boolean> result) {}

  private final MemoryBudget budget;
  private final long maxConnections;
  private final Set<MemoryBudget.Buffers> accounts = new CopyOnWriteArraySet<>();
  private final AtomicBoolean grantScheduled = new AtomicBoolean();
  private volatile boolean hasWaiters;

  // Guarded by this.
  private final Set<ClientConnection> connections = new LinkedHashSet<>();
  private final List<Waiter> waiters = new ArrayList<>();
  private boolean retryScheduled;
  private long nextScanNanos = System.nanoTime();
  private long newestFirstUntilNanos = System.nanoTime();
  private long nextLogNanos = System.nanoTime();
  private long warnUntilNanos = System.nanoTime();

  ClientRegistry(MemoryBudget budget, long maxConnections) {
    this.budget = budget;
    this.maxConnections = maxConnections;
  }

  /** Returns the registry of a node, which the first port creates. */
  static synchronized ClientRegistry of(KernelServices node) {
    return node.findService(ClientRegistry.class)
        .orElseGet(() -> {
          var created = new ClientRegistry(node.memory(), FileDescriptors.forClients());
          var _ = node.provide(ClientRegistry.class, created);
          var _ = node.addHealthCheck(CHECK, created::findIssue);
          return created;
        });
  }

  /** Returns a warning if a client was recently disconnected or refused for lack of memory. */
  synchronized Optional<HealthIssue> findIssue() {
    return System.nanoTime() - warnUntilNanos >= 0
        ? Optional.empty()
        : Optional.of(
            HealthIssue.warns(
                CHECK,
                "the memory for requests and replies is short, so slow clients are disconnected and"
                    + " transfers wait; use more nodes, or raise the heap (`up --heap` or -Xmx)"));
  }

  MemoryBudget.Buffers accountOf(String service) {
    MemoryBudget.Buffers account = budget.buffers(service);
    accounts.add(account);
    return account;
  }

  long usedBytes() {
    long bytes = 0;
    for (MemoryBudget.Buffers each : accounts) {
      bytes += each.usedBytes();
    }
    return bytes;
  }

  /** Adds a connection, if necessary in place of another. Returns false if there is no place. */
  synchronized boolean add(ClientConnection connection, int maxOfPort) {
    ClientPort port = connection.port();
    boolean portIsFull = port.connections() >= maxOfPort;
    if (portIsFull || connections.size() >= maxConnections) {
      Optional<ClientConnection> idlest =
          findIdlest(portIsFull ? connectionsOf(port) : all(), ClientConnection::dispensableNanos);
      idlest.ifPresent(each -> {
        remove(each);
        each.lease().revoke();
        report(portIsFull ? "a port has no place for connections" : "file descriptors are short");
      });
      if (idlest.isEmpty() && (portIsFull || port.connections() >= MIN_CONNECTIONS)) {
        return false;
      }
    }
    connections.add(connection);
    port.countConnections(1);
    return true;
  }

  synchronized void remove(ClientConnection connection) {
    if (connections.remove(connection)) {
      connection.port().countConnections(-1);
    }
  }

  synchronized long countConnections(MemoryBudget.Buffers account) {
    return all().filter(each -> each.port().account().equals(account)).count();
  }

  private Stream<ClientConnection> all() {
    return connections.stream();
  }

  private Stream<ClientConnection> connectionsOf(ClientPort port) {
    return all().filter(each -> each.port() == port);
  }

  /** Returns the first of the items that have been dispensable for the longest time. */
  private static <T> Optional<T> findIdlest(Stream<T> among, ToLongFunction<T> dispensableNanos) {
    record Ranked<T>(T item, long nanos) {}
    return among
        .map(each -> new Ranked<>(each, dispensableNanos.applyAsLong(each)))
        .filter(each -> each.nanos() >= 0)
        .reduce((first, next) -> next.nanos() > first.nanos() ? next : first)
        .map(Ranked::item);
  }

  /**
   * Ends the request of a port that has waited longest for its client, if one may be ended, or else
   * the one that has lagged for the shortest time.
   */
  synchronized boolean revokeIdlestRequest(ClientPort port) {
    Optional<BufferLease> idlest =
        findIdlest(
                connectionsOf(port).flatMap(ClientConnection::requestLeases),
                port::dispensableNanos)
            .or(() -> findLagging(connectionsOf(port)).stream().findFirst().map(Candidate::lease));
    idlest.ifPresent(each -> {
      each.revoke();
      report("a port has no place for requests");
    });
    return idlest.isPresent();
  }

  /**
   * Returns the lagging requests, beginning with the shortest lag. Ending them in this order loses
   * the least work, and lets the older transfers finish.
   */
  private static List<Candidate> findLagging(Stream<ClientConnection> among) {
    return among
        .flatMap(ClientConnection::leases)
        .map(each -> new Candidate(each, each.activity()))
        .filter(each -> each.activity().isLagging())
        .sorted(Comparator.comparingLong(each -> each.activity().lagNanos()))
        .toList();
  }

  /** Returns whether a lease may have the size that it has just reached, after making room. */
  boolean allows(ClientPort port, long leaseBytes) {
    return hasRoom(port, leaseBytes, 0);
  }

  /**
   * Implements {@link BufferLease#tryAdd}. The memory is counted only once it is granted. Otherwise
   * many attempts that are about to be refused would together leave no room for short requests.
   */
  synchronized boolean tryGrow(BufferLease lease, long more) {
    return !lease.isClosed()
        && hasRoom(lease.port(), lease.activity().bytes() + more, more)
        && lease.change(more) > 0;
  }

  private boolean hasRoom(ClientPort port, long leaseBytes, long uncountedBytes) {
    MemoryLimits limits = port.limits();
    long ceiling = limits.forLease(leaseBytes) - uncountedBytes;
    if (usedBytes() > ceiling) {
      reclaim(usedBytes() - ceiling, limits);
    }
    return usedBytes() <= ceiling
        || limits.isAlone(leaseBytes, port.account().usedBytes() + uncountedBytes);
  }

  /** Revokes the leases of stalled, slow and lagging clients to release this much memory. */
  private synchronized void reclaim(long bytes, MemoryLimits limits) {
    if (System.nanoTime() - nextScanNanos < 0) {
      return;
    }
    boolean urgent = usedBytes() > limits.forShortRequests();
    List<Candidate> candidates =
        all()
            .flatMap(ClientConnection::leases)
            .map(each -> new Candidate(each, each.activity()))
            .filter(each -> each.activity().mayLoseMemory(urgent))
            .sorted(Comparator.comparingDouble(each -> -each.activity().cost()))
            .toList();
    // Releases a little more than is needed, so that not every reservation causes a scan.
    long released = revoke(candidates, bytes + limits.limitBytes() / 32);
    if (released < bytes) {
      List<Candidate> lagging = findLagging(all());
      long held = lagging.stream().mapToLong(each -> each.activity().bytes()).sum();
      long wanted = bytes - released + limits.limitBytes() / 128;
      released += revoke(lagging, Math.min(wanted, held - limits.forLagging()));
    }
    if (released < bytes) {
      nextScanNanos = System.nanoTime() + SCAN_INTERVAL_NANOS;
    }
  }

  /** Revokes the first leases that together hold this much memory. Returns what they have held. */
  private long revoke(List<Candidate> candidates, long bytes) {
    long released = 0;
    for (int i = 0; i < candidates.size() && released < bytes; i++) {
      released += candidates.get(i).activity().bytes();
      candidates.get(i).lease().revoke();
      newestFirstUntilNanos = System.nanoTime() + 2 * ClientActivity.STALLED_NANOS;
      warnUntilNanos = System.nanoTime() + WARNING_NANOS;
      report("the memory for requests and replies is short");
    }
    return released;
  }

  private void report(String reason) {
    if (System.nanoTime() - nextLogNanos >= 0) {
      nextLogNanos = System.nanoTime() + LOG_INTERVAL_NANOS;
      LOG.info("Disconnecting idle, stalled or slow clients, because {}", reason);
    }
  }

  /** Implements {@link BufferLease#acquire}. */
  synchronized CompletableFuture<Boolean> acquire(BufferLease lease, long bytes, Duration timeout) {
    if (lease.isClosed()) {
      return CompletableFuture.completedFuture(false);
    } else if (waiters.isEmpty() && tryGrant(lease, bytes, 0)) {
      return CompletableFuture.completedFuture(true);
    }
    var result = new CompletableFuture<Boolean>();
    waiters.add(new Waiter(lease, bytes, System.nanoTime() + timeout.toNanos(), result));
    hasWaiters = true;
    onRelease();
    return result;
  }

  /**
   * Reserves the memory of a transfer if there is room.
   *
   * @param waitingBytes what waiting leases hold; it is left out, since they could wait for ever
   */
  private boolean tryGrant(BufferLease lease, long bytes, long waitingBytes) {
    MemoryLimits limits = lease.port().limits();
    long ceiling = limits.forTransfers() + Math.min(waitingBytes, limits.forWaiting()) - bytes;
    if (usedBytes() > ceiling) {
      reclaim(usedBytes() - ceiling, limits);
    }
    long portBytes = lease.port().account().usedBytes() - waitingBytesOf(lease.port());
    boolean granted = usedBytes() <= ceiling || limits.isAlone(bytes, portBytes + bytes);
    if (granted) {
      lease.change(bytes);
    }
    return granted;
  }

  private long waitingBytesOf(ClientPort port) {
    return waiters.stream()
        .filter(each -> each.lease().port() == port)
        .mapToLong(each -> each.lease().activity().bytes())
        .sum();
  }

  /** Lets the waiting leases try again. */
  void onRelease() {
    if (hasWaiters && grantScheduled.compareAndSet(false, true)) {
      GlobalEventExecutor.INSTANCE.execute(() -> {
        grantScheduled.set(false);
        serveWaiters().forEach(Runnable::run);
      });
    }
  }

  /**
   * Serves the waiting leases in their order. While clients are found stalled, the newest come
   * first, so that a request does not wait behind a crowd that will stall too (adaptive LIFO;
   * Maurer, "Fail at Scale", 2015). Returns actions that must run without the lock.
   */
  private synchronized List<Runnable> serveWaiters() {
    var completions = new ArrayList<Runnable>();
    boolean newestFirst = System.nanoTime() - newestFirstUntilNanos < 0;
    long waitingBytes = 0;
    for (Waiter waiter : List.copyOf(newestFirst ? waiters.reversed() : waiters)) {
      long held = waiter.lease().activity().bytes();
      boolean fits = waitingBytes + held <= waiter.lease().port().limits().forWaiting();
      if (waiter.lease().isClosed()
          || System.nanoTime() - waiter.deadlineNanos() > 0
          || (waitingBytes > 0 && !fits)) {
        waiters.remove(waiter);
        completions.add(() -> waiter.result().complete(false));
        if (!waiter.lease().isClosed()) {
          warnUntilNanos = System.nanoTime() + WARNING_NANOS;
        }
      } else {
        waitingBytes += held;
      }
    }
    var blocked = new HashSet<ClientPort>();
    for (Waiter waiter : List.copyOf(newestFirst ? waiters.reversed() : waiters)) {
      ClientPort port = waiter.lease().port();
      long held = waiter.lease().activity().bytes();
      if (!blocked.contains(port) && tryGrant(waiter.lease(), waiter.bytes(), waitingBytes)) {
        waiters.remove(waiter);
        waitingBytes -= held;
        completions.add(() -> waiter.result().complete(true));
      } else {
        blocked.add(port);
      }
    }
    hasWaiters = !waiters.isEmpty();
    scheduleRetry();
    return completions;
  }

  /** Deadlines pass and clients become stalled without any release. */
  private void scheduleRetry() {
    if (hasWaiters && !retryScheduled) {
      retryScheduled = true;
      var _ =
          GlobalEventExecutor.INSTANCE.schedule(
              this::retry, 2 * SCAN_INTERVAL_NANOS, TimeUnit.NANOSECONDS);
    }
  }

  private synchronized void retry() {
    retryScheduled = false;
    onRelease();
  }
}
