package io.cusinart.state.internal.handles;

import io.cusinart.state.crdt.EntryKey;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The recently used {@link AliasIndex}es of a node. They refer to no class of a build. Thread-safe.
 */
public final class AliasIndexes {
  private static final int MAX_INDEXES = 10_000;

  private record Id(int build, EntryKey name, boolean durable) {}

  private final SequencedMap<Id, AliasIndex> indexes = new LinkedHashMap<>(16, 0.75f, true);

  /** Returns the index of a collection for a build. */
  public synchronized AliasIndex indexOf(ValueCodec values, EntryKey name, boolean durable) {
    int build = values.objects().hashCode();
    AliasIndex index =
        indexes.computeIfAbsent(new Id(build, name, durable), _ -> new AliasIndex(name));
    if (indexes.size() > MAX_INDEXES) {
      indexes.pollFirstEntry();
    }
    return index;
  }
}
