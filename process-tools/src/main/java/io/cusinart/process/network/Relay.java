package io.cusinart.process.network;

import java.io.UncheckedIOException;
import java.net.InetSocketAddress;

/**
 * A TCP relay that injects the faults of networks and dying processes into the connections that it
 * forwards. Thread-safe.
 */
public final class Relay implements AutoCloseable {

  private final NetworkLink link = new NetworkLink();
  private final ForwardingListener listener;

  private Relay(InetSocketAddress target) {
    this.listener =
        new ForwardingListener(target, 0, _ -> true, _ -> new ForwardingListener.Links(link, link));
  }

  /**
   * Creates a relay to this address, at a free port. The target need not listen yet; until it does,
   * connections are accepted and reset.
   *
   * @throws UncheckedIOException if the relay cannot listen
   */
  public static Relay to(InetSocketAddress target) {
    return new Relay(target);
  }

  /** Returns the address at which the relay listens, or will listen again after {@link #refuse}. */
  public InetSocketAddress address() {
    return listener.address();
  }

  /** Resets all connections, as the death of a process does. New connections are still accepted. */
  public void cut() {
    listener.cut();
  }

  /**
   * Refuses new connections; existing ones continue. Blocks until the socket is closed by the
   * operating system, which accepts connections as long as a thread is in {@code accept}.
   *
   * @throws UncheckedIOException if the port cannot be closed
   */
  public void refuse() {
    listener.refuse();
  }

  /**
   * Accepts connections again, at the same port, after {@link #refuse}.
   *
   * @throws UncheckedIOException if the port has been taken meanwhile
   */
  public void accept() {
    listener.accept();
  }

  /** Stops forwarding data without notifying either end. */
  public void freeze() {
    link.close();
  }

  /** Forwards data again, including data that was held back. */
  public void thaw() {
    link.open();
  }

  /** Resets all connections and stops listening. */
  @Override
  public void close() {
    refuse();
    cut();
    thaw();
  }
}
