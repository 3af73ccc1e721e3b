package io.cusinart.core.plugins;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.execution.TaskRefusedException;
import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The objects that services provide on a node, by type. It exists before the node's {@link
 * PluginHost}, because tasks may arrive as soon as the node is a member. Thread-safe.
 */
public final class ServiceRegistry {

  private static final long START_TIMEOUT_SECONDS = 60;

  private final Map<Class<?>, Object> provided = new ConcurrentHashMap<>();

  /** The types for which the host need not be asked while they are provided. */
  private final Set<Class<?>> known = ConcurrentHashMap.newKeySet();

  /** The types that no plugin provides and the application's lookup has found before. */
  private final Set<Class<?>> lookedUp = ConcurrentHashMap.newKeySet();

  private final @Nullable Function<Class<?>, Optional<?>> lookup;
  private final CompletableFuture<PluginHost> host = new CompletableFuture<>();
  private final CompletableFuture<PluginHost> readyHost;
  private final StartProgress progress;
  private final ServiceGates gates = new ServiceGates();

  /**
   * Creates an empty registry.
   *
   * @param programReady completes when the program has started its own services on the node
   * @param lookup finds the application's objects for tasks; null if it has none
   */
  public ServiceRegistry(
      CompletionStage<?> programReady, @Nullable Function<Class<?>, Optional<?>> lookup) {
    this.lookup = lookup;
    this.readyHost = host.thenCombine(programReady.handle((_, _) -> true), (first, _) -> first);
    this.progress = new StartProgress(programReady, System::nanoTime);
    provideBuiltIn(ServiceGates.class, gates);
  }

  /** Returns the progress of the start of this node's services. */
  public StartProgress progress() {
    return progress;
  }

  /** Provides an object until the registration is closed. */
  public <T> Registration provide(Class<T> type, T service) {
    provided.put(type, type.cast(requireNonNull(service, "service")));
    return () -> provided.remove(type, service);
  }

  /** Provides a part of the node itself, which no plugin starts. */
  public <T> void provideBuiltIn(Class<T> type, T part) {
    known.add(type);
    provided.put(type, part);
  }

  /** Returns the object that is provided for a type now. */
  public <T> Optional<T> find(Class<T> type) {
    return Optional.ofNullable(type.cast(provided.get(type)));
  }

  /** Returns an object for the program or a plugin, and starts its service if necessary. Blocks. */
  public <T> T require(Class<T> type) {
    return findOrStart(type, host)
        .orElseThrow(() -> new RuntimeFailure.Invalid(host.resultNow().missing(type)));
  }

  /**
   * Like {@link #require}, but starts nothing before the program has started its own services,
   * waits at the {@link ServiceGates}, and also finds the objects of the application.
   *
   * @throws TaskRefusedException if this node has no such object
   */
  public <T> T requireForTask(Class<T> type) {
    boolean noPlugin = lookedUp.contains(type) || findWhyMissing(type).isPresent();
    Optional<T> own = noPlugin ? find(type) : findOrStart(type, readyHost);
    return gates.awaitReady(
        own.or(() -> lookUp(type)).orElseThrow(() -> new TaskRefusedException(missing(type))));
  }

  private String missing(Class<?> type) {
    String message = host.resultNow().missing(type);
    return lookup == null
        ? message
        : message + ", or define it in the application, for example as a unique or primary bean";
  }

  private <T> Optional<T> lookUp(Class<T> type) {
    Optional<T> found = lookup == null ? Optional.empty() : lookup.apply(type).map(type::cast);
    if (found.isPresent()) {
      lookedUp.add(type);
    }
    return found;
  }

  private <T> Optional<T> findOrStart(Class<T> type, CompletableFuture<PluginHost> starter) {
    Object present = provided.get(type);
    if (present != null) {
      if (!known.contains(type) && known.add(type)) {
        var _ = host.thenAccept(each -> each.onFirstUse(type));
      }
      return Optional.of(type.cast(present));
    }
    // Not thenCompose: a starting plugin must call the host on its own thread.
    PluginHost running = awaitStart(starter, type);
    var _ = awaitStart(running.startProviderOf(type), type);
    return find(type);
  }

  private static <T> T awaitStart(CompletableFuture<T> start, Class<?> type) {
    return Stages.join(
            start
                .thenApply(Optional::of)
                .completeOnTimeout(Optional.empty(), START_TIMEOUT_SECONDS, TimeUnit.SECONDS))
        .orElseThrow(() ->
            new RuntimeFailure.Unavailable(
                "the service of %s has not started within %d s; see the node's log"
                    .formatted(type.getName(), START_TIMEOUT_SECONDS),
                Duration.ofSeconds(1)));
  }

  Set<Class<?>> providedTypes() {
    return Set.copyOf(provided.keySet());
  }

  void attach(PluginHost started) {
    host.complete(started);
  }

  /** Returns a stage that completes when the program has started its own services. */
  CompletionStage<?> whenProgramReady() {
    return readyHost;
  }

  /** Returns why this node can never provide a type; empty if it may. */
  public Optional<String> findWhyMissing(Class<?> type) {
    return provided.containsKey(type) || !readyHost.isDone()
        ? Optional.empty()
        : readyHost.resultNow().findWhyMissing(type);
  }

  /** Starts the service of a name in the background, if it starts on demand; else returns false. */
  public boolean startOnDemand(String service) {
    return host.isDone() && host.resultNow().startOnDemand(service);
  }
}
