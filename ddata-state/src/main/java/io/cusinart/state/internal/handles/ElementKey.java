package io.cusinart.state.internal.handles;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.Dot;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.crdt.internal.ElementTag;
import io.cusinart.state.internal.LastWriterWins;
import io.cusinart.state.internal.OverwrittenEntries;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the entries of a set element or map key by {@code equals}. Immutable.
 *
 * <p>Equal objects may have different encodings, such as lists of different classes, or sets in
 * different order. The few entries whose tags allow it are therefore compared as objects.
 *
 * @param tag see {@link ElementTag}
 * @param isEqual compares the element with a candidate that has other bytes. It throws a {@link
 *     RuntimeFailure} for a candidate that cannot be read but may be equal
 * @param origin present if the element may have aliases that have not been looked up yet
 * @param aliases the equal elements that are stored under other hashes
 */
public record ElementKey(
    EncodedValue encoded,
    long tag,
    Predicate<EncodedValue> isEqual,
    Optional<Origin> origin,
    List<ElementAlias> aliases) {

  /** The codec of the caller's build, and the element's hash code there. */
  public record Origin(ValueCodec values, int objectHash) {}

  public ElementKey(EncodedValue encoded, long tag, Predicate<EncodedValue> isEqual) {
    this(encoded, tag, isEqual, Optional.empty(), List.of());
  }

  /**
   * Creates the key of an object.
   *
   * @throws RuntimeFailure.Invalid if its class is not allowed, or it is too large
   */
  public static ElementKey of(ValueCodec values, Object element) {
    ElementHash hashed = ElementHash.of(element);
    return of(values, element, hashed, values.encodeKey(element, hashed.tag()));
  }

  /** Creates a key under which nothing is stored, see {@link ValueCodec#encodeKeyForLookup}. */
  public static ElementKey forLookup(ValueCodec values, Object element) {
    ElementHash hashed = ElementHash.of(element);
    return of(values, element, hashed, values.encodeKeyForLookup(element, hashed.tag()));
  }

  private static ElementKey of(
      ValueCodec values, Object element, ElementHash hashed, EncodedValue encoded) {
    int hash = EncodedValue.hashOf(element);
    return new ElementKey(
        encoded,
        hashed.tag(),
        other -> {
          if (HashProbe.isProbe(other)) {
            HashProbe.check(values, other);
            return false;
          }
          return values.isEqual(element, hash, other);
        },
        hashed.dependsOnCode() ? Optional.of(new Origin(values, hash)) : Optional.empty(),
        List.of());
  }

  public ElementKey withComparison(Predicate<EncodedValue> comparison) {
    return new ElementKey(encoded, tag, comparison, origin, aliases);
  }

  ElementKey withAliases(List<ElementAlias> found) {
    return new ElementKey(encoded, tag, isEqual, Optional.empty(), found);
  }

  /** Returns a key that also finds its own bytes under a stored tag. */
  public ElementKey storedUnder(long storedTag) {
    return ElementAlias.isNeeded(storedTag, tag)
        ? withAliases(
            Stream.concat(aliases.stream(), Stream.of(new ElementAlias(encoded, storedTag)))
                .toList())
        : this;
  }

  /**
   * Returns the tag for an entry with these bytes. An alias keeps its own, so every build finds it.
   */
  public long tagOf(EncodedValue element) {
    for (ElementAlias alias : aliases) {
      if (alias.element().equals(element)) {
        return alias.tag();
      }
    }
    return tag;
  }

  /**
   * Returns a key that trusts the hashes of other versions of its class, as a spread collection
   * must.
   */
  public ElementKey byHashAlone() {
    long plain = ElementTag.withoutClass(tag);
    return plain == tag ? this : new ElementKey(encoded, plain, isEqual, origin, aliases);
  }

  /** Returns true if these bytes encode an equal element. */
  public boolean matches(EncodedValue element) {
    return encoded.equals(element) || isEqual.test(element);
  }

  /**
   * Returns the keys of all entries with an equal element. There is more than one if two nodes
   * added it concurrently with different encodings.
   *
   * @param unreadable receives the failure of each candidate that could not be compared
   */
  public List<EntryKey> equalKeys(
      EntryKey name, Bucket bucket, Consumer<RuntimeFailure> unreadable) {
    EntryKey same = name.withField(encoded);
    List<EntryKey> byBytes = bucket.get(same).isPresent() ? List.of(same) : List.of();
    if (ElementTag.hasOneEncoding(tag)) {
      return byBytes;
    }
    var equal = new ArrayList<>(byBytes);
    for (ElementAlias alias : aliases) {
      EntryKey key = name.withField(alias.element());
      if (!equal.contains(key) && bucket.get(key).isPresent()) {
        equal.add(key);
      }
    }
    for (EntryKey each : bucket.candidatesFor(name, tag)) {
      try {
        if (!equal.contains(each) && isEqual.test(each.field())) {
          equal.add(each);
        }
      } catch (RuntimeFailure failure) {
        unreadable.accept(failure);
      }
    }
    return equal;
  }

  /**
   * Returns the live entries of the element.
   *
   * @throws RuntimeFailure if there is none, and a candidate could not be compared
   */
  public List<ElementEntry> entriesIn(EntryKey name, Collection<Bucket> buckets, long nowMillis) {
    var entries = new ArrayList<ElementEntry>();
    var failures = new ArrayList<RuntimeFailure>();
    for (Bucket bucket : buckets) {
      for (EntryKey key : equalKeys(name, bucket, failures::add)) {
        DotStore store = bucket.get(key).orElseThrow();
        if (store.isLive(nowMillis) && !isCutShort(key, store, bucket, buckets)) {
          entries.add(new ElementEntry(key.field(), LastWriterWins.latest(store.writes())));
        }
      }
    }
    if (entries.isEmpty() && !failures.isEmpty()) {
      throw failures.getFirst();
    }
    return entries;
  }

  private static boolean isCutShort(
      EntryKey key, DotStore entry, Bucket own, Collection<Bucket> buckets) {
    for (Bucket other : buckets) {
      if (!other.isSameObject(own)
          && other
              .get(key)
              .filter(later -> OverwrittenEntries.cutsShort(later, entry))
              .isPresent()) {
        return true;
      }
    }
    return false;
  }

  /** Removes those writes of the element in the bucket whose dots match. */
  public void remove(EntryKey name, DeltaBuilder builder, Predicate<Dot> which) {
    equalKeys(name, builder.before(), _ -> {}).forEach(each -> builder.remove(each, which));
  }
}
