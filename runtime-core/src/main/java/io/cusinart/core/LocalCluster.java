package io.cusinart.core;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.DataSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ProgramClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A cluster of real nodes in one JVM. Thread-safe. */
public final class LocalCluster implements AutoCloseable {

  private static final int MAX_NODES = 16;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final List<Cusinart> nodes;

  private LocalCluster(List<Cusinart> nodes) {
    this.nodes = List.copyOf(nodes);
  }

  /**
   * Starts nodes that share the settings except for name, port and seeds. Blocks until each node
   * sees all others. If one cannot be started, the others are closed.
   *
   * <p>With more than one node, each uses free ports for its actor system and for probes, and a
   * subdirectory of {@code cusinart.node.data} with its name, because the configured ones can be
   * used only once. {@code cusinart.cluster.size} defaults to {@code count}.
   */
  public static LocalCluster start(int count, NodeSettings settings) {
    return start(count, settings, Extensions.NONE);
  }

  /** Starts nodes that all use the given extensions. */
  public static LocalCluster start(int count, NodeSettings settings, Extensions extensions) {
    Extensions local =
        extensions.withPlugins(extensions.plugins().withMode(PluginOptions.Mode.LOCAL));
    return start(count, settings, each -> Cusinart.start(each, local));
  }

  static LocalCluster start(
      int count, NodeSettings settings, Function<NodeSettings, Cusinart> starter) {
    return ProgramClassLoader.callWith(() -> startAll(count, settings, starter));
  }

  private static LocalCluster startAll(
      int count, NodeSettings settings, Function<NodeSettings, Cusinart> starter) {
    if (count < 1 || count > MAX_NODES) {
      throw new IllegalArgumentException(
          "a local cluster has 1 to %d nodes, but %d were requested".formatted(MAX_NODES, count));
    }
    var started = new ArrayList<Cusinart>();
    NodeSettings sized = withClusterSize(count, settings);
    IntFunction<NodeSettings> settingsOf =
        i ->
            count == 1
                ? sized.withPort(0).withName("local-1")
                : settingsOfNode("local-" + i, sized);
    try {
      Cusinart first = starter.apply(settingsOf.apply(1).withSeeds(List.of()));
      started.add(first);
      List<String> seeds = List.of(first.self().address());
      startOthers(count, i -> starter.apply(settingsOf.apply(i).withSeeds(seeds)), started);
      started.forEach(node -> awaitWorkers(node, count));
      return new LocalCluster(started);
    } catch (RuntimeException | Error failed) {
      started.reversed().forEach(Cusinart::close);
      throw failed;
    }
  }

  private static NodeSettings withClusterSize(int count, NodeSettings settings) {
    var kernel = settings.kernel();
    return kernel.cluster().size() > 0
        ? settings
        : settings.withKernel(kernel.withCluster(kernel.cluster().withSize(count)));
  }

  private static NodeSettings settingsOfNode(String name, NodeSettings settings) {
    var kernel = settings.kernel();
    var transport = kernel.transport().withActorPort(0).withAdvertisedPort(0);
    NodeSettings free =
        settings.withName(name).withPort(0).withKernel(kernel.withTransport(transport));
    NodeSettings probed = kernel.health().http().enabled() ? free.withHttpPort(0) : free;
    DataSettings data = kernel.data();
    return data.isKept() ? probed.withData(Path.of(data.directory(), name).toString()) : probed;
  }

  /**
   * Starts the remaining nodes concurrently and adds those that started, even if it then throws the
   * first failure. Uses threads of its own, because unlike those of the common pool they inherit
   * the caller's class loader, which the nodes use.
   */
  private static void startOthers(
      int count, IntFunction<Cusinart> starter, List<Cusinart> started) {
    var results = new ArrayList<Future<Cusinart>>();
    ThreadFactory factory = Thread.ofPlatform().name("cusinart-start-", 2).factory();
    try (var threads = Executors.newThreadPerTaskExecutor(factory)) {
      IntStream.rangeClosed(2, count)
          .forEach(i -> results.add(threads.submit(() -> starter.apply(i))));
    }
    results.stream()
        .filter(each -> each.state() == Future.State.SUCCESS)
        .map(Future::resultNow)
        .forEach(started::add);
    results.stream()
        .filter(each -> each.state() != Future.State.SUCCESS)
        .findFirst()
        .ifPresent(LocalCluster::rethrow);
  }

  private static void rethrow(Future<Cusinart> failed) {
    switch (failed.exceptionNow()) {
      case RuntimeException exception -> throw exception;
      case Error error -> throw error;
      case Throwable other ->
          throw new IllegalStateException("a node failed to start with a checked exception", other);
    }
  }

  private static void awaitWorkers(Cusinart node, int count) {
    if (!node.running().awaitWorkers(count, TIMEOUT)) {
      throw new RuntimeFailure.Unavailable(
          "node %s sees %s of %d nodes after %s"
              .formatted(node.self().id(), node.nodes().available(), count, TIMEOUT),
          Duration.ofSeconds(1));
    }
  }

  /** Returns the engine of the first node. */
  public ExecutionEngine engine() {
    return nodes.getFirst().engine();
  }

  /**
   * Returns an object that a service provides on the first node, such as the {@code StateManager}
   * that tasks use. Blocks while the service starts.
   *
   * @throws RuntimeFailure.Invalid if no service on the class path provides the type
   */
  public <T> T service(Class<T> type) {
    return nodes.getFirst().services().service(type);
  }

  /** Returns the nodes, sorted by their number. */
  public List<Cusinart> nodes() {
    return nodes;
  }

  /**
   * Closes all nodes in reverse order.
   *
   * @throws RuntimeFailure.Invalid afterwards, as {@link Cusinart#close} does
   */
  @Override
  public void close() {
    if (nodes.size() > 1) {
      // Each node would wait a second for the replies of those that have closed before it.
      nodes.forEach(node -> node.running().skipLastReplies());
      nodes.forEach(node -> node.running().services().onClusterClosing());
    }
    nodes.reversed().forEach(node -> node.running().close());
    // Only now may a node report what was left unfinished.
    nodes.forEach(Cusinart::close);
  }
}
