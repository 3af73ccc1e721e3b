package io.cusinart.core.node;

import io.cusinart.api.Options;
import io.cusinart.core.plugins.ServiceRegistry;
import io.cusinart.core.protocol.context.Propagators;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ProgramClassLoader;
import io.cusinart.core.submission.scheduling.KeyOwnerRegistry;
import io.cusinart.core.submission.scheduling.TaskScheduler;
import io.cusinart.core.submission.task.RetryBudget;
import io.cusinart.core.submission.task.TaskStateMachine;
import io.cusinart.core.transport.security.TlsIdentity;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The collaborators of a node, created before any actor starts, so that invalid settings fail
 * early.
 *
 * @param budget limits attempts that are moved because a node is suspected
 * @param stateMachines creates the state machine of a task; {@code TaskStateMachine::new} except in
 *     tests
 * @param loader class loader of the application
 * @param identity TLS identity of this node; empty without TLS
 * @param live settings that may change while the node runs
 */
record NodeDependencies(
    Registries registries,
    Supplier<TaskScheduler> scheduler,
    ProgramServices programs,
    RetryBudget budget,
    Function<Options, TaskStateMachine> stateMachines,
    ClassLoader loader,
    Optional<TlsIdentity> identity,
    LiveSettings live) {

  /**
   * The registries that services fill, and the options that select their plugins.
   *
   * @param metrics the application's registry
   */
  record Registries(
      KeyOwnerRegistry keyOwners,
      ServiceRegistry services,
      PluginOptions plugins,
      Metrics metrics) {}

  private static final Logger LOG = LoggerFactory.getLogger(NodeDependencies.class);

  /**
   * Creates the collaborators from the settings.
   *
   * @throws IllegalArgumentException if a setting names something that does not exist
   */
  static NodeDependencies of(
      LiveSettings live,
      Optional<TlsIdentity> identity,
      Extensions extensions,
      NodeHooks hooks,
      RetryBudget budget,
      Function<Options, TaskStateMachine> stateMachines) {
    ClassLoader ofCaller = Thread.currentThread().getContextClassLoader();
    ClassLoader loader = ofCaller == null ? NodeDependencies.class.getClassLoader() : ofCaller;
    NodeSettings settings = live.now();
    var keyOwners = new KeyOwnerRegistry(extensions.owners());
    Propagators propagators = hooks.propagators(ProgramClassLoader.of(loader));
    return new NodeDependencies(
        new Registries(
            keyOwners,
            hooks.createRegistry(extensions.readyAfter(), propagators),
            extensions.plugins(),
            hooks.metrics()),
        liveScheduler(live, extensions, keyOwners),
        new ProgramServices(
            settings, loader, extensions.plugins(), propagators, identity.isPresent()),
        budget,
        stateMachines,
        loader,
        identity,
        live);
  }

  private static Supplier<TaskScheduler> liveScheduler(
      LiveSettings live, Extensions extensions, KeyOwnerRegistry keyOwners) {
    var scheduler = new AtomicReference<>(createScheduler(live.kernel(), extensions, keyOwners));
    live.onChange(
        KernelSettings::scheduling,
        kernel -> scheduler.set(createScheduler(kernel, extensions, keyOwners)));
    return scheduler::get;
  }

  private static TaskScheduler createScheduler(
      KernelSettings kernel, Extensions extensions, KeyOwnerRegistry keyOwners) {
    TaskScheduler scheduler =
        extensions
            .strategy()
            .map(own -> TaskScheduler.create(kernel.scheduling(), own, logOnce()))
            .orElseGet(() -> TaskScheduler.create(kernel.scheduling()));
    return scheduler.withOwners(keyOwners, logOnce());
  }

  /**
   * Returns a consumer that logs the first message only, because a faulty strategy fails at every
   * decision. Explanations of placements contain the rest.
   */
  private static Consumer<String> logOnce() {
    var logged = new AtomicBoolean();
    return message -> {
      if (!logged.getAndSet(true)) {
        LOG.warn("{}; further occurrences are not logged", message);
      }
    };
  }
}
