package io.cusinart.benchmarks.features;

import static io.cusinart.benchmarks.features.Calls.concurrent;
import static io.cusinart.benchmarks.features.Calls.repeated;
import static io.cusinart.benchmarks.features.Inputs.newName;
import static io.cusinart.benchmarks.features.Inputs.strings;

import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.ORMap;
import io.cusinart.api.state.StateManager;
import io.cusinart.benchmarks.features.Workload.Run;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Replicated state, used by a thin client. The size is the number of entries. Stateless. */
final class StateFeatures {

  private static final int CALLS = 100;

  private static final Baseline KVS_PUTS =
      new Baseline("concurrent KVS puts", KvsFeatures::newPuts);
  private static final Baseline ECHO =
      new Baseline(
          "a task that returns the same map", (c, n) -> ValueFeatures.echoed(c, strings(n)));
  private static final Baseline SMALL_MAP =
      new Baseline("the same on a map of ten", (c, _) -> sizes(c, 10));
  private static final Baseline LOCAL_GETS =
      new Baseline("the same at the default level", (c, n) -> gets(filled(c, n)));

  static final List<Feature> ALL =
      List.of(
          new Feature(
              "state: increments of new counters", 10_000, StateFeatures::increments, KVS_PUTS),
          new Feature("state: puts", 100_000, StateFeatures::puts, KVS_PUTS),
          new Feature("state: update with all entries", 100_000, StateFeatures::fill, KVS_PUTS),
          new Feature("state: update of one entry", 100_000, StateFeatures::updateOne, ECHO),
          new Feature("state: get of a map", 100_000, (c, n) -> filled(c, n).blocking()::get, ECHO),
          new Feature("state: 100 calls of size", 100_000, StateFeatures::sizes, SMALL_MAP),
          new Feature(
              "state: 100 gets at majority", 100_000, StateFeatures::majorityGets, LOCAL_GETS));

  private StateFeatures() {}

  private static ORMap<String, String> map(Client client, String name) {
    return client.service(StateManager.class).orMap(name);
  }

  private static ORMap<String, String> filled(Client client, int entries) {
    ORMap<String, String> map = map(client, "filled-" + entries);
    if (map.blocking().size() < entries) {
      map.blocking().update(_ -> strings(entries));
    }
    return map;
  }

  private static Run increments(Client client, int count) {
    StateManager state = client.service(StateManager.class);
    String prefix = newName();
    return concurrent(count, i -> state.pnCounter(prefix + i).increment(1));
  }

  private static Run puts(Client client, int count) {
    ORMap<String, String> map = map(client, newName());
    return concurrent(count, i -> map.put("key-" + i, "value number " + i));
  }

  private static Run fill(Client client, int count) {
    var map = map(client, newName()).blocking();
    Map<String, String> entries = strings(count);
    return () -> map.update(_ -> entries);
  }

  private static Run updateOne(Client client, int entries) {
    var map = filled(client, entries).blocking();
    return () ->
        map.update(old -> {
          var changed = new HashMap<>(old);
          changed.put("key-1", newName());
          return changed;
        });
  }

  private static Run sizes(Client client, int entries) {
    return repeated(CALLS, filled(client, entries).blocking()::size);
  }

  private static Run gets(ORMap<String, String> map) {
    return repeated(CALLS, () -> map.blocking().get("key-1"));
  }

  private static Run majorityGets(Client client, int entries) {
    return gets(filled(client, entries).at(Consistency.majority(Duration.ofSeconds(20))));
  }
}
