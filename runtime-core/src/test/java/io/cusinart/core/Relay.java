package io.cusinart.core;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A TCP relay that simulates failures of networks and processes. Thread-safe.
 *
 * <p>The testkit has a relay of its own, which this module cannot use because the testkit depends
 * on it.
 */
public final class Relay implements AutoCloseable {

  private final InetSocketAddress target;
  private final InetSocketAddress address;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition resumed = lock.newCondition();
  private boolean frozen;
  private volatile boolean dropping;
  private final AtomicLong dropped = new AtomicLong();
  private volatile Listener listener;

  private record Listener(ServerSocket socket, Thread acceptor) {}

  private Relay(InetSocketAddress target) throws IOException {
    this.target = target;
    this.listener = listen(0);
    this.address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), listener.socket().getLocalPort());
  }

  /** Starts a relay on a free port that forwards connections to {@code target}. */
  public static Relay to(InetSocketAddress target) throws IOException {
    return new Relay(target);
  }

  /** Returns the address of the relay, which stays the same while it refuses connections. */
  public InetSocketAddress address() {
    return address;
  }

  /** Resets all connections, like a killed process. New connections are still accepted. */
  public void cut() {
    // A peer may connect again before the last socket is reset.
    List<Socket> open = List.copyOf(sockets);
    open.forEach(Relay::reset);
    open.forEach(sockets::remove);
    dropping = false;
  }

  /** Discards all bytes until the next {@link #cut}. */
  public void drop() {
    dropping = true;
  }

  /** Returns the number of discarded bytes. */
  public long droppedBytes() {
    return dropped.get();
  }

  /**
   * Stops listening, so that new connections are refused. Existing connections continue. Blocks
   * until the socket is really closed: while a thread is still in {@code accept}, the system keeps
   * answering.
   */
  public void refuse() throws IOException {
    listener.socket().close();
    try {
      listener.acceptor().join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while the relay stopped listening", interrupted);
    }
  }

  /** Starts listening again on the same port. */
  public void accept() throws IOException {
    listener = listen(address.getPort());
  }

  /** Stops forwarding without closing any connection. */
  public void freeze() {
    lock.lock();
    try {
      frozen = true;
    } finally {
      lock.unlock();
    }
  }

  /** Resumes forwarding, beginning with the data that arrived meanwhile. */
  public void thaw() {
    lock.lock();
    try {
      frozen = false;
      resumed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private Listener listen(int port) throws IOException {
    var socket = new ServerSocket();
    socket.setReuseAddress(true);
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    return new Listener(socket, Thread.ofVirtual().name("relay").start(() -> acceptAll(socket)));
  }

  private void acceptAll(ServerSocket socket) {
    try {
      while (true) {
        Socket near = socket.accept();
        sockets.add(near);
        var far = new Socket();
        sockets.add(far);
        try {
          far.connect(target, 5_000);
          startForwarding(near, far);
          startForwarding(far, near);
        } catch (IOException unreachable) {
          reset(near);
        }
      }
    } catch (IOException closed) {
      // The relay has stopped listening.
    }
  }

  private void startForwarding(Socket from, Socket to) {
    Thread.ofVirtual().name("relay").start(() -> forward(from, to));
  }

  private void forward(Socket from, Socket to) {
    byte[] buffer = new byte[64 * 1_024];
    try {
      for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
        awaitResumption();
        if (dropping) {
          dropped.addAndGet(count);
        } else {
          to.getOutputStream().write(buffer, 0, count);
        }
      }
      awaitResumption();
      to.shutdownOutput();
    } catch (IOException broken) {
      reset(from);
      reset(to);
    }
  }

  private void awaitResumption() {
    lock.lock();
    try {
      while (frozen) {
        resumed.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
  }

  private static void reset(Socket socket) {
    try {
      socket.setSoLinger(true, 0);
      socket.close();
    } catch (IOException gone) {
      // Already closed.
    }
  }

  @Override
  public void close() {
    try {
      listener.socket().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    cut();
    thaw();
  }
}
