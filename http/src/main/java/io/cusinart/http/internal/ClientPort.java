package io.cusinart.http.internal;

import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MemoryBudget;
import io.cusinart.core.transport.security.AccountGuard;
import io.cusinart.core.transport.security.AllowedAccounts;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The clients of one service: their connections, their deadlines, and their account in the node's
 * memory budget. Independent of the protocol. Thread-safe.
 */
public final class ClientPort {

  private final ClientRegistry registry;
  private final MemoryBudget.Buffers account;
  private final ConnectionSettings settings;
  private final AllowedAccounts allowed;
  private final AtomicInteger connections = new AtomicInteger();

  ClientPort(
      ClientRegistry registry,
      MemoryBudget.Buffers account,
      ConnectionSettings settings,
      AllowedAccounts allowed) {
    this.allowed = allowed;
    this.registry = registry;
    this.account = account;
    this.settings = settings;
  }

  /**
   * Creates a port that shares memory and file descriptors with the other ports of a node.
   *
   * @param service the name of the account, as {@code status} shows it
   */
  public static ClientPort of(KernelServices node, String service) {
    ClientRegistry registry = ClientRegistry.of(node);
    MemoryBudget.Buffers account = registry.accountOf(service);
    var _ = new ClientRestartGuard(service, () -> registry.countConnections(account)).addTo(node);
    return new ClientPort(
        registry, account, ConnectionSettings.from(node.config()), AllowedAccounts.of(node));
  }

  /** Creates a port with the default settings in a process that is not a node. */
  public static ClientPort standalone() {
    return standalone(AllowedAccounts.own());
  }

  /** Like {@link #standalone()}, for these accounts. */
  public static ClientPort standalone(AllowedAccounts allowed) {
    var registry =
        new ClientRegistry(
            MemoryBudget.ofHeap(Runtime.getRuntime().maxMemory()), FileDescriptors.forClients());
    return new ClientPort(
        registry, registry.accountOf("clients"), ConnectionSettings.defaults(), allowed);
  }

  /** Returns a port with the same account and another stall timeout, to use in place of this. */
  public ClientPort withStallTimeout(Duration timeout) {
    return new ClientPort(
        registry,
        account,
        new ConnectionSettings(settings.idleTimeout(), timeout, settings.allowedHosts()),
        allowed);
  }

  /** Returns the handler for the listening channel of a port that has no other authentication. */
  public AccountGuard guardAccounts(AccountGuard.Reply reply) {
    return new AccountGuard(allowed, reply);
  }

  /** Returns the accounts that may use the port if it has no other authentication. */
  public AllowedAccounts allowedAccounts() {
    return allowed;
  }

  /**
   * Begins to watch a new connection, and to count the output that its socket has not taken. At the
   * limit, it replaces an idle or stalled one. To be called on the channel's event loop.
   *
   * @return empty if there is no place; the caller then closes the channel
   */
  public Optional<ClientConnection> admit(
      Channel channel, int maxConnections, ExchangeState state) {
    var connection = new ClientConnection(this, channel, state);
    if (!registry.add(connection, maxConnections)) {
      return Optional.empty();
    }
    connection.start();
    return Optional.of(connection);
  }

  /**
   * Ends the request that has waited longest for its client. Returns false if none may be ended.
   */
  public boolean revokeIdlestRequest() {
    return registry.revokeIdlestRequest(this);
  }

  /** Returns the number of open connections. */
  public int connections() {
    return connections.get();
  }

  /** Returns the settings. */
  public ConnectionSettings settings() {
    return settings;
  }

  /** Returns the limit for the buffers of all ports, which falls as stored data grows. */
  public long limitBytes() {
    return account.limitBytes();
  }

  /** Returns the share of the limit that the buffers of all ports take. It may exceed 1. */
  public double load() {
    return (double) registry.usedBytes() / limitBytes();
  }

  /** Returns whether the clients of this port may work ahead, even while other ports are busy. */
  public boolean hasAmpleMemory() {
    return load() < 0.5 || (account.usedBytes() < limitBytes() / 4 && load() < 1);
  }

  /** Returns whether even short requests have to be refused, after making room for them. */
  public boolean isExhausted() {
    return !registry.allows(this, 0);
  }

  void countConnections(int difference) {
    connections.addAndGet(difference);
  }

  /** Returns how long a lease has waited, or -1 if it may not lose its place to another client. */
  long dispensableNanos(BufferLease lease) {
    ClientActivity activity = lease.activity();
    return activity.mayLosePlace(settings) ? activity.waitedNanos() : -1;
  }

  ClientRegistry registry() {
    return registry;
  }

  MemoryBudget.Buffers account() {
    return account;
  }

  MemoryLimits limits() {
    return new MemoryLimits(limitBytes());
  }
}
