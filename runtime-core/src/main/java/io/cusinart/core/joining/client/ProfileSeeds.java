package io.cusinart.core.joining.client;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.support.retries.Backoff;
import io.cusinart.core.transport.ssh.NodeRoute;
import io.cusinart.core.transport.ssh.SshClient;
import io.cusinart.core.transport.ssh.SshTunnel;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The seeds through which a client reaches the cluster of a profile: the workers' addresses if one
 * of them answers, and otherwise the local port of one SSH tunnel. When the tunnel or its worker
 * fails, a tunnel to the next host takes the same port, so the client only has to connect again.
 * Thread-safe.
 */
public final class ProfileSeeds implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ProfileSeeds.class);

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Backoff BACKOFF = new Backoff(RETRY_DELAY, Duration.ofSeconds(8));
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  /** Maximum number of open ports at which a worker is asked directly. */
  private static final int MAX_ASKED = 3;

  /** A tunnel, the worker at its end, and a client that checks that worker. */
  private record Entry(ClusterProfile.Node node, SshTunnel tunnel, OperatorClient worker) {

    void close() {
      worker.close();
      tunnel.closeAndAwaitEnd();
    }
  }

  private final ClusterProfile profile;
  private final NodeSettings settings;
  private final List<String> addresses;
  private final @Nullable Thread supervisor;

  private ProfileSeeds(ClusterProfile profile, NodeSettings settings) {
    this.profile = profile;
    this.settings = settings;
    Optional<String> direct = hosts().isEmpty() ? Optional.of(first()) : findDirect();
    if (direct.isPresent()) {
      this.addresses =
          Stream.concat(direct.stream(), profile.addresses().stream()).distinct().toList();
      this.supervisor = null;
    } else {
      Entry entry = openFirst(hosts(), 0);
      this.addresses = List.of(entry.tunnel().address());
      this.supervisor =
          Thread.ofPlatform().daemon().name("cusinart-tunnel").start(() -> supervise(entry));
    }
  }

  /**
   * Finds the seeds, and opens a tunnel if necessary. Blocks until a worker has answered.
   *
   * @param settings settings with the certificate for this cluster
   * @throws RuntimeFailure.Unavailable if no worker answers, neither directly nor through SSH
   * @throws RuntimeFailure.Invalid if there is no {@code ssh}, or the certificate cannot be used
   */
  public static ProfileSeeds open(ClusterProfile profile, NodeSettings settings) {
    return new ProfileSeeds(profile, settings);
  }

  /** Returns the addresses to connect to, which do not change. */
  public List<String> addresses() {
    return addresses;
  }

  /** Returns whether the only address is that of a tunnel, through which no client can join. */
  public boolean isTunnel() {
    return supervisor != null;
  }

  private String first() {
    return profile.addresses().getFirst();
  }

  private List<ClusterProfile.Node> hosts() {
    return profile.nodes().stream().filter(node -> node.ssh() != null).toList();
  }

  /** In another network, the private address of a worker may belong to another machine. */
  private Optional<String> findDirect() {
    List<CompletableFuture<Optional<String>>> probes =
        profile.addresses().stream()
            .map(address ->
                CompletableFuture.supplyAsync(
                    () -> Optional.of(address).filter(NodeRoute::accepts),
                    Thread::startVirtualThread))
            .toList();
    return probes.stream()
        .flatMap(probe -> probe.join().stream())
        .limit(MAX_ASKED)
        .filter(this::answersAt)
        .findFirst();
  }

  private boolean answersAt(String address) {
    try (var worker = OperatorClient.of(address, settings)) {
      var _ = worker.introduction();
      return true;
    } catch (RuntimeFailure.Unavailable _) {
      return false;
    }
  }

  /** Opens a tunnel at this port, or at any if it is 0, to the first worker that is a member. */
  private Entry openFirst(List<ClusterProfile.Node> nodes, int port) {
    var failures = new ArrayList<String>();
    for (int i = 0; i < nodes.size() && !Thread.currentThread().isInterrupted(); i++) {
      try {
        return openTo(nodes.get(i), port, i == nodes.size() - 1);
      } catch (RuntimeFailure.Unavailable failed) {
        failures.add(nodes.get(i).name() + ": " + failed.getMessage());
      }
    }
    throw unavailable(profile.describeSilence(nodes.getFirst().name(), failures));
  }

  private Entry openTo(ClusterProfile.Node node, int port, boolean isLast) {
    var host = new SshClient(Objects.requireNonNull(node.ssh()));
    SshTunnel tunnel = SshTunnel.open(host, HostPort.of(node.address()), port);
    OperatorClient worker = null;
    boolean usable = false;
    try {
      if (port != 0 && tunnel.port() != port) {
        throw unavailable("the local port " + port + " is in use");
      }
      worker = OperatorClient.of(tunnel.address(), settings);
      if (!worker.introduction().member() && !isLast) {
        throw unavailable("it is not a member yet");
      }
      usable = true;
      return new Entry(node, tunnel, worker);
    } catch (RuntimeFailure.Unavailable silent) {
      throw tunnel
          .forwardingFailure()
          .map(why -> unavailable(node.address() + " through SSH, " + why))
          .orElse(silent);
    } finally {
      if (!usable) {
        Optional.ofNullable(worker).ifPresent(OperatorClient::close);
        tunnel.closeAndAwaitEnd();
      }
    }
  }

  private static RuntimeFailure.Unavailable unavailable(String message) {
    return new RuntimeFailure.Unavailable(message, RETRY_DELAY);
  }

  /** Replaces each tunnel that fails, until this thread is interrupted. */
  private void supervise(Entry first) {
    try {
      for (Entry entry = first; ; entry = reopenAfter(entry)) {
        try {
          awaitFailure(entry);
        } finally {
          entry.close();
        }
      }
    } catch (InterruptedException _) {
      // This object was closed.
    }
  }

  /** One check without an answer is no failure: this JVM may have been paused during it. */
  private static void awaitFailure(Entry entry) throws InterruptedException {
    for (int missed = 0; missed < 2; missed = isMember(entry) ? 0 : missed + 1) {
      if (entry.tunnel().awaitFailure(missed == 0 ? CHECK_INTERVAL : Duration.ZERO)) {
        return;
      }
    }
  }

  private static boolean isMember(Entry entry) throws InterruptedException {
    try {
      return entry.worker().introduction().member();
    } catch (RuntimeFailure _) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      return false;
    }
  }

  /** Tries the hosts in turn, beginning with the one after that of the failed tunnel. */
  private Entry reopenAfter(Entry failed) throws InterruptedException {
    var nodes = new ArrayList<>(hosts());
    Collections.rotate(nodes, -nodes.indexOf(failed.node()) - 1);
    for (Duration delay = RETRY_DELAY; ; delay = BACKOFF.next(delay)) {
      try {
        Entry next = openFirst(nodes, failed.tunnel().port());
        LOG.info(
            "The SSH tunnel to [{}] has failed; the cluster is now reached through [{}]",
            failed.node().name(),
            next.node().name());
        return next;
      } catch (RuntimeFailure | UncheckedIOException noHost) {
        if (delay.equals(RETRY_DELAY) && !Thread.currentThread().isInterrupted()) {
          LOG.warn("The SSH tunnel has failed, and is tried again: {}", noHost.getMessage());
        }
        Thread.sleep(delay);
      }
    }
  }

  /** Closes the tunnel, if there is one. Blocks briefly, until {@code ssh} has ended. */
  @Override
  public void close() {
    if (supervisor != null) {
      supervisor.interrupt();
      try {
        var _ = supervisor.join(CLOSE_TIMEOUT);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
