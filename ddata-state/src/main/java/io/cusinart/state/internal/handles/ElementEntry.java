package io.cusinart.state.internal.handles;

import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.internal.LastWriterWins;
import java.util.List;
import java.util.Optional;

/** A live entry of a set or map, with its latest write. Immutable. */
public record ElementEntry(EncodedValue element, DotStore.Write latest) {

  /** Returns the value that wins among the entries of equal elements; empty if there are none. */
  public static Optional<EncodedValue> latestValue(List<ElementEntry> entries) {
    return entries.stream()
        .map(ElementEntry::latest)
        .min(LastWriterWins.BY_TIME)
        .map(write -> LastWriterWins.written(write).value());
  }
}
