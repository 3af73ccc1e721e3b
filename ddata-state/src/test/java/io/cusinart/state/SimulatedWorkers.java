package io.cusinart.state;

import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.journal.JournalStore;
import io.cusinart.state.replica.SimulatedReplicas;
import io.cusinart.state.replica.StateSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/**
 * The handles of {@link SimulatedReplicas}. One real node lends them its codec and memory budget.
 */
final class SimulatedWorkers {

  static final Consistency MAJORITY = Consistency.majority(Duration.ofSeconds(30));

  private static final StateSettings SETTINGS =
      StateSettings.defaults().orStore(JournalStore.class);

  final SimulatedReplicas replicas;
  private final Cusinart host;
  private final Map<Integer, WorkerState> workers = new HashMap<>();

  SimulatedWorkers(Cusinart host, Path folder, Random random) {
    this.host = host;
    this.replicas = new SimulatedReplicas(folder, random);
  }

  WorkerState worker(int node) {
    return workers.computeIfAbsent(
        node, _ -> new WorkerState(replicas.get(node), host.services(), SETTINGS));
  }

  /** Returns the handles of a node. They store no schemas, which would take another thread. */
  StateManager at(int node) {
    var values =
        new ValueCodec(host.services().objects(), new SchemaStore(() -> at(node), () -> false));
    return new HandleFactory(worker(node), values, StateOptions.DEFAULT);
  }

  /** Returns the context that serves the clients of a set or map. */
  WorkerHandleContext contextOf(int node, String name, StateKind kind, StateOptions options) {
    WorkerState worker = worker(node);
    return worker.contextOf(
        worker.values(), new EntryKey(name, StateKindCodes.numberOf(kind)), kind, options);
  }

  void restart(int node) {
    replicas.restart(node);
    workers.remove(node);
  }
}
