package io.cusinart.core.node;

import com.typesafe.config.Config;
import io.cusinart.api.Options;
import io.cusinart.core.code.CodeSettings;
import io.cusinart.core.internal.blocks.BlockSettings;
import io.cusinart.core.joining.client.ClientSettings;
import io.cusinart.core.membership.seeds.ReplicaSettings;
import io.cusinart.core.records.libraries.LibraryConflicts;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.core.submission.task.RetryBudget;
import io.cusinart.core.submission.task.TaskStateMachine;
import io.cusinart.core.transport.security.NodeIdentity;
import io.cusinart.core.transport.security.TlsIdentity;
import java.util.Optional;
import java.util.function.Function;

/**
 * The arguments of a node's start. Immutable.
 *
 * @param client the way to the cluster; empty unless the node is a client of {@code connect}
 * @param budget limits attempts that are moved because a node is suspected
 */
record NodeSetup(
    NodeSettings requested,
    Optional<ClientSettings> client,
    Extensions extensions,
    NodeHooks hooks,
    RetryBudget budget,
    Function<Options, TaskStateMachine> stateMachines) {

  /** A node that has opened its port and its data directory, and has no incarnation yet. */
  record Opened(RejoinState state, IncarnationStarter starter, JoinSettings join) {}

  static NodeSetup of(NodeSettings settings, Extensions extensions, NodeHooks hooks) {
    return new NodeSetup(
        ReplicaSettings.complete(settings),
        Optional.empty(),
        extensions,
        hooks,
        fullBudget(),
        TaskStateMachine::new);
  }

  static NodeSetup ofClient(ClientSettings client, Extensions extensions, NodeHooks hooks) {
    return new NodeSetup(
        client.settings(),
        Optional.of(client),
        extensions,
        hooks,
        fullBudget(),
        TaskStateMachine::new);
  }

  private static RetryBudget fullBudget() {
    return new RetryBudget(System.nanoTime());
  }

  NodeSetup withBudget(RetryBudget newBudget) {
    return new NodeSetup(requested, client, extensions, hooks, newBudget, stateMachines);
  }

  NodeSetup withStateMachines(Function<Options, TaskStateMachine> newStateMachines) {
    return new NodeSetup(requested, client, extensions, hooks, budget, newStateMachines);
  }

  /** Checks the settings and opens the node. The caller must close the returned state. */
  Opened open() {
    ClassPathCheck.requireNetty(RunningNode.class.getClassLoader());
    LibraryConflicts.warn();
    Config config = extensions.plugins().config().orElseGet(() -> ReferenceConf.load("cusinart"));
    // Read now, so that an invalid value fails before the node has joined.
    var _ = CodeSettings.from(config);
    var _ = BlockSettings.from(config);
    JoinSettings join = JoinSettings.from(config);
    boolean mayBeThin = client.isPresent() && ClientStarter.mayBeThin(requested, join);
    if (!mayBeThin) {
      NodeAddress.requireReachable(requested);
    }
    Extensions configured = extensions.withPlugins(extensions.plugins().withConfig(config));
    LiveSettings live = LiveSettings.open(withClusterOfData(join), configured);
    NodeSettings settings = live.now();
    Optional<TlsIdentity> identity =
        mayBeThin ? NodeIdentity.ofThinClient(settings) : NodeIdentity.of(settings);
    var state =
        new RejoinState(
            settings,
            NodeDependencies.of(live, identity, configured, hooks, budget, stateMachines));
    ConnectionGrowth.enable(state, config, requested.kernel().transport());
    var _ = extensions.readyAfter().thenRun(state.diagnostics()::onServicesStarted);
    live.onChange(kernel -> kernel.cluster().size(), _ -> state.membership().update());
    var transport = new LiveTransport(state.streams());
    live.onChange(KernelSettings::transport, kernel -> transport.apply(kernel.transport()));
    try {
      return new Opened(
          state,
          client.isPresent() ? new ClientStarter(state, client.get(), mayBeThin) : state.member(),
          join);
    } catch (RuntimeException | Error failed) {
      state.close();
      throw failed;
    }
  }

  /** A data directory records the cluster's name, which a client must therefore learn first. */
  private NodeSettings withClusterOfData(JoinSettings join) {
    return client.isPresent() && join.waitForCluster() && requested.kernel().data().isKept()
        ? requested.withCluster(client.get().askClusterName())
        : requested;
  }
}
