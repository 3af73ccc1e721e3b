package io.cusinart.state;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Finds the entry of a set element or map key by {@code equals}. Immutable.
 *
 * <p>Equal objects may have different encodings, such as lists of different classes, or sets in
 * different order. Entries are therefore compared as objects. Cached hash codes make that cheap,
 * since only entries with the same hash code are decoded.
 *
 * @param defaultKey the key of a new entry, used if no equal element exists
 */
record ElementKey(HandleContext context, Object element, EntryKey defaultKey) {

  /**
   * Creates the key of an object.
   *
   * @throws io.cusinart.api.RuntimeFailure.Invalid if its class is not allowed, or it is too large
   */
  static ElementKey of(HandleContext context, Object element) {
    return new ElementKey(
        context, element, context.key().withField(context.values().encode(element)));
  }

  /** Returns whether all objects equal to this one have the same encoding. */
  private boolean hasOneEncoding() {
    return switch (element) {
      case String _, Integer _, Long _, Short _, Byte _, Character _, Boolean _, UUID _ -> true;
      default -> false;
    };
  }

  /**
   * Returns the keys of all entries with an equal element. There is more than one if two nodes
   * added it concurrently with different encodings.
   */
  List<EntryKey> equalKeys(Bucket bucket) {
    if (hasOneEncoding()) {
      return bucket.get(defaultKey).isPresent() ? List.of(defaultKey) : List.of();
    }
    int hash = EncodedValue.hashOf(element);
    var equal = new ArrayList<EntryKey>();
    bucket.forEachOf(
        context.key(),
        (key, _) -> {
          if (key.field().equals(defaultKey.field())
              || context.values().isEqual(element, hash, key.field())) {
            equal.add(key);
          }
        });
    return equal;
  }

  /** Returns the live writes of these entries. */
  List<DotStore.Write> writesIn(Bucket bucket) {
    return equalKeys(bucket).stream()
        .flatMap(key -> context.liveEntry(bucket, key).stream())
        .flatMap(store -> store.writes().stream())
        .toList();
  }

  /** Writes a value for the element. The value replaces all entries of the element. */
  void put(DeltaBuilder builder, EncodedValue value) {
    List<EntryKey> equal = equalKeys(builder.before());
    EntryKey key = equal.isEmpty() ? defaultKey : equal.getFirst();
    builder.put(key, value);
    equal.stream().skip(1).forEach(builder::remove);
  }

  /** Removes all entries of the element. */
  void remove(DeltaBuilder builder) {
    equalKeys(builder.before()).forEach(builder::remove);
  }
}
