package io.cusinart.state.internal.handles;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.ConflictResolver;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.Flag;
import io.cusinart.api.state.GCounter;
import io.cusinart.api.state.LwwRegister;
import io.cusinart.api.state.ORMap;
import io.cusinart.api.state.ORSet;
import io.cusinart.api.state.PNCounter;
import io.cusinart.api.state.StateEntry;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.api.state.Versioned;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.internal.WriteCompletion;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Creates handles with the same options. Immutable. */
public record HandleFactory(
    StateContext state, ValueCodec values, StateOptions options, WriteCompletion completion)
    implements StateManager {

  private static final int MAX_NAME_BYTES = 1_024;

  /** Creates a factory whose writes do not wait for a second worker. */
  public HandleFactory(StateContext state, ValueCodec values, StateOptions options) {
    this(state, values, options, WriteCompletion.IMMEDIATE);
  }

  private HandleContext contextOf(String name, StateKind kind) {
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    if (bytes < 1 || bytes > MAX_NAME_BYTES) {
      throw new RuntimeFailure.Invalid(
          "a name must have 1 to %d bytes of UTF-8 but has %d; choose a shorter one"
              .formatted(MAX_NAME_BYTES, bytes));
    }
    return state
        .contextOf(values, new EntryKey(name, StateKindCodes.numberOf(kind)), kind, options)
        .withCompletion(completion);
  }

  @Override
  public GCounter gCounter(String name) {
    return new Counter.GrowOnly(contextOf(name, StateKind.G_COUNTER));
  }

  @Override
  public PNCounter pnCounter(String name) {
    return new Counter.PositiveNegative(contextOf(name, StateKind.PN_COUNTER));
  }

  @Override
  public <E> ORSet<E> orSet(String name) {
    return new SharedSet<>(contextOf(name, StateKind.OR_SET));
  }

  @Override
  public <K, V> ORMap<K, V> orMap(String name) {
    return new SharedMap<>(contextOf(name, StateKind.OR_MAP));
  }

  @Override
  public <T> LwwRegister<T> lwwRegister(String name) {
    return new Register<>(contextOf(name, StateKind.LWW_REGISTER));
  }

  @Override
  public Flag flag(String name) {
    return new ReplicatedFlag(contextOf(name, StateKind.FLAG));
  }

  @Override
  public <T> Versioned<T> versioned(String name, ConflictResolver<T> resolver) {
    return new MultiValue<>(contextOf(name, StateKind.VERSIONED), resolver);
  }

  @Override
  public StateManager with(StateOptions newOptions) {
    return new HandleFactory(state, values, newOptions, completion);
  }

  @Override
  public List<StateEntry> entries() {
    return state.entries();
  }

  @Override
  public Optional<StateEntry> entry(String name) {
    return state.entry(name);
  }

  @Override
  public CompletionStage<Optional<StateEntry>> delete(String name, Consistency consistency) {
    return completion.watch(() -> completion.of(state.delete(name, consistency), consistency));
  }
}
