package io.cusinart.state.internal.handles;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.internal.ElementTag;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The size of a set or map, as far as a worker can tell without decoding its elements. Immutable.
 *
 * @param distinct the number of elements that equal no other
 * @param undecided the remaining elements, some of which may be equal. They include a sample of
 *     each shape
 */
public record ElementCount(int distinct, List<EncodedValue> undecided) {

  /** A live element with its {@link ElementTag}. */
  public record Tagged(EncodedValue element, long tag) {}

  /**
   * Counts by the tags of elements, no two of which have the same bytes.
   *
   * @param distinct the number of further elements, which are known to equal no other
   */
  public static ElementCount of(int distinct, List<Tagged> atHome, List<Tagged> elsewhere) {
    var census = new Census();
    atHome.forEach(census::add);
    elsewhere.forEach(census::add);
    Set<Integer> shared = census.sharedHashes();
    // Without a tag, or with that of an edited class, equal elements may have different hashes.
    boolean mixed = census.hasMixedTags();
    var undecided = new ArrayList<>(census.samples.values());
    if (mixed || !shared.isEmpty()) {
      Predicate<Tagged> sharesHash = each -> shared.contains(ElementTag.hashOf(each.tag()));
      Stream.concat(
              atHome.stream().filter(sharesHash.or(_ -> mixed)),
              elsewhere.stream().filter(sharesHash))
          .filter(each -> !ElementTag.hasOneEncoding(each.tag()) && !census.isSample(each))
          .forEach(each -> undecided.add(each.element()));
    }
    return new ElementCount(
        distinct + atHome.size() + elsewhere.size() - undecided.size(), undecided);
  }

  /** Leaves all live elements of these buckets undecided. */
  public static ElementCount ofUndecided(HandleContext context, Collection<Bucket> parts) {
    var all = new ArrayList<EncodedValue>();
    parts.forEach(part -> context.forEach(part, (key, _) -> all.add(key.field())));
    return new ElementCount(0, all);
  }

  /** Returns true if an edit may have made elements equal whose tags differ. */
  public boolean mayHaveAliases(ValueCodec values) {
    return distinct > 0 && undecided.stream().anyMatch(each -> dependsOnCode(values, each));
  }

  private static boolean dependsOnCode(ValueCodec values, EncodedValue element) {
    try {
      return ElementHash.of(values.decode(element)).dependsOnCode();
    } catch (RuntimeFailure.Invalid _) {
      return false;
    }
  }

  /** Returns the size. An element that cannot be read counts as one. */
  int size(ValueCodec values) {
    var elements = new HashSet<>();
    for (EncodedValue each : undecided) {
      try {
        elements.add(values.decode(each));
      } catch (RuntimeFailure.Invalid _) {
        elements.add(each);
      }
    }
    return distinct + elements.size();
  }

  /** Collects the tags of all elements. */
  private static final class Census {
    private final IntStream.Builder hashes = IntStream.builder();
    private final Map<Integer, EncodedValue> samples = new HashMap<>();

    void add(Tagged each) {
      if (!ElementTag.hasOneEncoding(each.tag())) {
        hashes.add(ElementTag.hashOf(each.tag()));
        samples.putIfAbsent((int) each.tag(), each.element());
      }
    }

    boolean isSample(Tagged each) {
      return Objects.equals(each.element(), samples.get((int) each.tag()));
    }

    Set<Integer> sharedHashes() {
      int[] sorted = hashes.build().sorted().toArray();
      return IntStream.range(1, sorted.length)
          .filter(i -> sorted[i] == sorted[i - 1])
          .mapToObj(i -> sorted[i])
          .collect(Collectors.toSet());
    }

    boolean hasMixedTags() {
      Set<Integer> shapes = samples.keySet();
      return shapes.stream()
          .anyMatch(one ->
              one == ElementTag.NONE
                  || shapes.stream().anyMatch(other -> ElementTag.isEdited(one, other)));
    }
  }
}
