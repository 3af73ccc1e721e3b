package io.cusinart.state.internal.handles;

import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.Dot;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import java.util.List;

/**
 * The difference that an update makes to a set or map, in a form that a worker can apply without
 * the classes of the elements.
 *
 * @param result what the update returns
 */
public record ElementChanges<R>(R result, List<Removal> removals, List<Put> puts) {

  /**
   * Removes the writes of an entry that the update has seen.
   *
   * @param part the index of the entry's bucket
   */
  public record Removal(int part, EncodedValue element, List<Dot> dots) {

    public void applyTo(EntryKey name, DeltaBuilder builder) {
      builder.remove(name.withField(element), dots::contains);
    }
  }

  /** Adds an entry, or replaces the one with the same bytes. */
  public record Put(EncodedValue element, long tag, EncodedValue value) {}
}
