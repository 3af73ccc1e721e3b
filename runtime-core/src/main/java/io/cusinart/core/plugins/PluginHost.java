package io.cusinart.core.plugins;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.ReferenceConf;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the plugins of a node, one at a time and each at most once: the enabled ones with the
 * node, and others when they are first needed. Thread-safe.
 *
 * <p>Replicated services need all workers. A start on demand is therefore announced to the other
 * nodes, and recorded in the data directory, so that a restarted node has its replicas again before
 * it is ready.
 */
public final class PluginHost {

  private static final Logger LOG = LoggerFactory.getLogger(PluginHost.class);
  private static final long STOP_TIMEOUT_SECONDS = 5;

  private final KernelServices node;
  private final ServiceRegistry registry;
  private final PluginOptions options;
  private final ClassLoader loader;
  private final OnDemandFile file;
  private final ServiceAnnouncer announcer;

  /** Held while plugins start. Reentrant, because a plugin may ask for the service of another. */
  private final ReentrantLock starting = new ReentrantLock();

  private final Set<NodePlugin> started = ConcurrentHashMap.newKeySet();
  private final Map<Object, CompletableFuture<Object>> pending = new ConcurrentHashMap<>();
  private final CompletableFuture<Void> allStarted = new CompletableFuture<>();
  private @Nullable PluginCatalog catalog;
  private @Nullable Config config;
  private volatile boolean client;
  private volatile boolean stopped;

  /**
   * Creates the host of a node.
   *
   * @param loader the class loader of the application
   * @param data the node's data directory, if it has one
   */
  public PluginHost(
      KernelServices node,
      ServiceRegistry registry,
      PluginOptions options,
      ClassLoader loader,
      Optional<Path> data) {
    this.node = node;
    this.registry = registry;
    this.options = options;
    this.loader = loader;
    this.file = new OnDemandFile(data);
    this.announcer = new ServiceAnnouncer(node, this::onAnnounced);
  }

  /** Returns the plugins. They are loaded on first use, since most programs need none. */
  private synchronized PluginCatalog catalog() {
    if (catalog == null) {
      catalog = PluginCatalog.discover(options, loader);
    }
    return catalog;
  }

  /** Returns the configuration that plugins read. */
  public synchronized Config config() {
    if (config == null) {
      config = options.config().orElseGet(() -> ReferenceConf.load("cusinart"));
    }
    return config;
  }

  /** Sets the ports of a plugin to 0, because the nodes of a local cluster share their settings. */
  private synchronized void useFreePorts(NodePlugin plugin) {
    for (String key :
        plugin.name().map(name -> PluginCatalog.portSettings(name, config())).orElse(List.of())) {
      config = config().withValue(key, ConfigValueFactory.fromAnyRef(0));
    }
  }

  /**
   * Starts the plugins that are enabled or were started on demand in an earlier run. Blocks.
   *
   * @throws RuntimeFailure if one cannot start
   * @throws IllegalArgumentException if an enabled service does not exist
   */
  public void start(boolean worker) {
    client = !worker;
    Config all = config();
    List<String> enabled = worker ? PluginCatalog.enabledBy(options, all) : options.services();
    starting.lock();
    try {
      registry.attach(this);
      Set<String> recorded = file.read();
      if (!enabled.isEmpty()
          || !recorded.isEmpty()
          || !options.plugins().isEmpty()
          || options.mode() == PluginOptions.Mode.PROCESS) {
        startInOrder(catalog().atStart(enabled), recorded);
      }
      announcer.start();
      var _ = startServicesOfOthers(worker).whenComplete((_, _) -> allStarted.complete(null));
    } finally {
      starting.unlock();
    }
  }

  private CompletionStage<Void> startServicesOfOthers(boolean worker) {
    if (!worker || options.mode() == PluginOptions.Mode.LOCAL) {
      return CompletableFuture.completedStage(null);
    }
    if (options.mode() == PluginOptions.Mode.EMBEDDED) {
      return announcer.findMissing().thenCompose(this::startAll);
    }
    CompletionStage<Void> step = announcer.askOneWorker().thenCompose(this::startAll);
    registry.progress().awaitAlso(step);
    return step;
  }

  /** Completes when this node has started its own services, and those that other workers run. */
  public CompletionStage<Void> whenStarted() {
    return allStarted.minimalCompletionStage();
  }

  /** Throws as {@link #start} does if an enabled service does not exist. Starts nothing. */
  public void checkEnabled(boolean worker) {
    List<String> enabled = worker ? PluginCatalog.enabledBy(options, config()) : options.services();
    if (!enabled.isEmpty()) {
      var _ = catalog().atStart(enabled);
    }
  }

  private void startInOrder(List<NodePlugin> enabled, Set<String> recorded) {
    Stream.concat(
            enabled.stream(), recorded.stream().flatMap(key -> catalog().onDemand(key).stream()))
        .sorted(Comparator.comparingInt(NodePlugin::order))
        .forEachOrdered(each -> {
          if (enabled.contains(each)) {
            startOnce(each);
          } else {
            startEverywhere(each);
          }
        });
  }

  private void startOnce(NodePlugin plugin) {
    if (stopped) {
      throw new RuntimeFailure.Unavailable(
          "the node is closed, and starts no more services", Duration.ZERO);
    }
    if (!started.add(plugin)) {
      return;
    }
    if (options.mode() == PluginOptions.Mode.LOCAL) {
      useFreePorts(plugin);
    }
    try {
      plugin.start(node);
    } catch (RuntimeException | LinkageError failed) { // from the plugin's code
      started.remove(plugin);
      throw failed instanceof RuntimeFailure explained && plugin.name().isPresent()
          ? explained
          : PluginCatalog.failure(
              "the plugin %s cannot start".formatted(plugin.getClass().getName()), failed);
    }
    registry.progress().onServiceStarted();
    plugin
        .name()
        .ifPresent(
            name -> node.recordEvent("service", "the service %s has started".formatted(name)));
  }

  /**
   * Starts a plugin here, unless the program already runs its service, and on all other workers.
   */
  private void startEverywhere(NodePlugin plugin) {
    String key = PluginCatalog.keyOf(plugin);
    boolean running =
        started.contains(plugin)
            || (!plugin.provides().isEmpty()
                && plugin.provides().stream().allMatch(type -> registry.find(type).isPresent()));
    if (!running) {
      if (!stopped && plugin.startsOnDemand()) {
        file.add(key);
      }
      startOnce(plugin);
    }
    announcer.announce(key);
  }

  /** Starts the plugins that may provide a type. The future completes when they have started. */
  CompletableFuture<Object> startProviderOf(Class<?> type) {
    Supplier<Object> start =
        () -> {
          if (registry.find(type).isEmpty()) {
            catalog().candidatesFor(type).forEach(this::startEverywhere);
          }
          if (client && !stopped && registry.find(type).isEmpty()) {
            provideOnClient(type);
          }
          return type;
        };
    return starting.isHeldByCurrentThread()
        ? CompletableFuture.completedFuture(start.get())
        : runExclusively(type, start);
  }

  private void provideOnClient(Class<?> type) {
    try {
      catalog().atStart(catalog().names()).stream()
          .filter(each -> each.provides().contains(type))
          .findFirst()
          .ifPresent(plugin -> plugin.provideOnClient(node));
    } catch (RuntimeFailure.Unavailable notFound) {
      // A service that the workers lack is Invalid on every node.
      throw ServiceLookup.isRefusal(notFound)
          ? new RuntimeFailure.Invalid(notFound.getMessage())
          : notFound;
    }
  }

  String missing(Class<?> type) {
    return "no service on node %s provides %s; %s"
        .formatted(node.membership().now().self().id(), type.getName(), catalog().adviceFor(type));
  }

  /** Returns the types that are provided now, and those that plugins declare. */
  public Set<Class<?>> serviceTypes() {
    var types = new HashSet<>(registry.providedTypes());
    types.addAll(catalog().declaredTypes());
    return types;
  }

  Optional<String> findWhyMissing(Class<?> type) {
    return catalog().candidatesFor(type).isEmpty() ? Optional.of(missing(type)) : Optional.empty();
  }

  /** Asks the other workers to start a service that already runs here. */
  void onFirstUse(Class<?> type) {
    var _ =
        runInBackground(
            "the provider of " + type.getName(),
            () ->
                catalog()
                    .providerOf(type)
                    .map(PluginCatalog::keyOf)
                    .ifPresent(announcer::announce));
  }

  boolean startOnDemand(String key) {
    boolean possible = catalog().onDemand(key).isPresent();
    if (possible) {
      onAnnounced(key);
    }
    return possible;
  }

  private void onAnnounced(String key) {
    var _ = startAll(List.of(key));
  }

  /** Starts the services that other workers run, after the program has started its own. */
  private CompletionStage<Void> startAll(List<String> keys) {
    return registry
        .whenProgramReady()
        .thenCompose(_ ->
            CompletableFuture.allOf(
                keys.stream().map(this::startInBackground).toArray(CompletableFuture<?>[]::new)));
  }

  private CompletableFuture<Object> startInBackground(String key) {
    return runInBackground(key, () -> catalog().onDemand(key).ifPresent(this::startEverywhere));
  }

  private CompletableFuture<Object> runInBackground(String service, Runnable action) {
    Supplier<Object> logged =
        () -> {
          try {
            action.run();
          } catch (RuntimeFailure failed) {
            if (!stopped) {
              LOG.error("The service [{}] cannot start: {}", service, failed.getMessage());
            }
          }
          return true;
        };
    return runExclusively(service, logged);
  }

  /**
   * Runs an action while no other plugin starts, or joins the pending one with this key. It gets a
   * thread of its own, because the interrupt of a cancelled task would close the service's files.
   */
  private CompletableFuture<Object> runExclusively(Object key, Supplier<Object> action) {
    var result = new CompletableFuture<Object>();
    CompletableFuture<Object> earlier = pending.putIfAbsent(key, result);
    if (earlier != null) {
      return earlier;
    }
    return result.completeAsync(
        () -> {
          starting.lock();
          try {
            return action.get();
          } finally {
            pending.remove(key);
            starting.unlock();
          }
        },
        this::startThread);
  }

  private void startThread(Runnable action) {
    Thread thread =
        Thread.ofPlatform()
            .daemon()
            .inheritInheritableThreadLocals(false)
            .name("cusinart-start-service")
            .unstarted(action);
    thread.setContextClassLoader(loader);
    thread.start();
  }

  /** Prevents further starts, and waits for up to 5 s for the one that is in progress. */
  public void stop() {
    stopped = true;
    announcer.close();
    try {
      if (starting.tryLock(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        starting.unlock();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
