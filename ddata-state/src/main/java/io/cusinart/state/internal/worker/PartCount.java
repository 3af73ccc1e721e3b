package io.cusinart.state.internal.worker;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.internal.ElementTag;
import io.cusinart.state.internal.OverwrittenEntries;
import io.cusinart.state.internal.handles.ElementCount.Tagged;
import io.cusinart.state.internal.handles.EntryRange;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;

/**
 * The share of one bucket in the size of a spread collection, given its home. Equal elements have
 * the same hash, so those of two such buckets need no comparison. Immutable.
 *
 * @param source the counted version of the bucket
 * @param untilMillis the next expiry of an entry
 * @param distinct the number of live elements that equal no other, apart from the candidates
 * @param candidates the live elements that share their hash, and one element of each shape
 * @param hidden the live elements at home that an expired entry here has overwritten
 */
record PartCount(
    WeakReference<Bucket> source,
    long untilMillis,
    int distinct,
    List<Tagged> candidates,
    List<EncodedValue> hidden) {

  static PartCount of(EntryRange part, Bucket home, HomeElements atHome, long nowMillis) {
    Bucket bucket = part.bucket();
    boolean plain = part.isPlain();
    var tagged = new ArrayList<Tagged>(0);
    var hidden = new ArrayList<EncodedValue>(0);
    int count = 0;
    for (int i = part.from(); i < part.to(); i++) {
      DotStore twin =
          atHome.mayContain(bucket.fieldHashAt(i)) ? home.get(bucket.keyAt(i)).orElse(null) : null;
      if (plain && twin == null) {
        count++;
        continue;
      }
      DotStore entry = bucket.storeAt(i);
      if (twin != null && !twin.isExpired(nowMillis)) {
        if (entry.isExpired(nowMillis) && OverwrittenEntries.cutsShort(entry, twin)) {
          hidden.add(bucket.keyAt(i).field());
        }
      } else if (!entry.isExpired(nowMillis)
          && (twin == null || !OverwrittenEntries.cutsShort(twin, entry))) {
        count++;
        if (!ElementTag.hasOneEncoding(entry.tag())) {
          tagged.add(new Tagged(bucket.keyAt(i).field(), entry.tag()));
        }
      }
    }
    List<Tagged> candidates = tagged.isEmpty() ? List.of() : candidatesOf(tagged, atHome);
    return new PartCount(
        new WeakReference<>(bucket),
        part.nextExpiry(nowMillis),
        count - candidates.size(),
        candidates,
        List.copyOf(hidden));
  }

  private static List<Tagged> candidatesOf(List<Tagged> elements, HomeElements atHome) {
    var uses = new HashMap<Integer, Integer>();
    elements.forEach(each -> uses.merge(ElementTag.hashOf(each.tag()), 1, Integer::sum));
    var shapes = new HashSet<Integer>();
    var candidates = new ArrayList<Tagged>();
    for (Tagged each : elements) {
      if (shapes.add((int) each.tag())
          || uses.getOrDefault(ElementTag.hashOf(each.tag()), 0) > 1
          || atHome.hasHashOf(each.tag())) {
        candidates.add(each);
      }
    }
    return List.copyOf(candidates);
  }

  /** Tests if this is still the count of a bucket. */
  boolean holdsFor(Bucket bucket, long nowMillis) {
    // Unlike get, refersTo is a native call until the optimizing compiler has reached it.
    Bucket counted = source.get();
    return nowMillis < untilMillis && counted != null && counted.isSameObject(bucket);
  }
}
