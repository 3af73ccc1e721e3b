package io.cusinart.state.internal.handles;

import io.cusinart.core.serialization.schemas.UnknownComponent;
import io.cusinart.state.internal.handles.RecordFinder.Found;
import io.cusinart.state.internal.handles.RecordFinder.Position;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which records in the result of one update keep the unknown components of which stored
 * records. Not thread-safe.
 *
 * <p>The rules are those of entities. A record keeps its own components, and a new one gets those
 * of the record of its class that was at its stable position. Components are <i>in doubt</i> if
 * their record is gone and a new one may be its modified copy, if it has moved and a new one has
 * taken its position, or if concurrent versions disagree on them.
 */
final class RecordMatcher {

  /** A record that was read. Compared by identity. */
  private static final class Original {
    final Object value;
    final Position position;
    final DecodedValue<?> source;
    final List<UnknownComponent> unknown;

    /** True if the result contains this instance. */
    boolean reused;

    /** True if a new record has got its components. */
    boolean inherited;

    Original(Found found, DecodedValue<?> source) {
      this.value = found.value();
      this.position = found.position();
      this.source = source;
      this.unknown = source.unknown().getOrDefault(value, List.of());
    }

    /** Returns what the corresponding records of concurrent versions have in common. */
    Object twinKey() {
      return position.stable() ? position : Arrays.asList(source.slot(), value);
    }
  }

  /** A new record, and the kept components of the value that contains it. */
  private record Created(
      Object value, Position position, IdentityHashMap<Object, List<UnknownComponent>> kept) {}

  /** An unknown component that the update may erase or misplace. */
  record Doubt(Class<?> type, UnknownComponent component) {}

  private final IdentityHashMap<Object, Original> byInstance = new IdentityHashMap<>();
  private final List<Original> originals = new ArrayList<>();
  private final List<Created> created = new ArrayList<>();
  private final List<Doubt> doubts = new ArrayList<>();

  /** Notes the records of these values. Must be called before a user's function sees them. */
  RecordMatcher(Collection<? extends DecodedValue<?>> sources) {
    for (DecodedValue<?> source : sources) {
      for (Found found : RecordFinder.recordsIn(source.value(), source.slot())) {
        var original = new Original(found, source);
        originals.add(original);
        byInstance.put(found.value(), original);
      }
    }
  }

  /** Adds a value to be written. Returns the components to keep, which {@link #match} completes. */
  Map<Object, List<UnknownComponent>> addResult(Object value, @Nullable Object slot) {
    var kept = new IdentityHashMap<Object, List<UnknownComponent>>(1);
    for (Found found : RecordFinder.recordsIn(value, slot)) {
      Original same = byInstance.get(found.value());
      if (same == null) {
        created.add(new Created(found.value(), found.position(), kept));
      } else {
        same.reused = true;
        keep(same.value, same.unknown, same.source, kept);
      }
    }
    return kept;
  }

  /** The records inside the components keep their own unknown components as well. */
  private static void keep(
      Object value,
      List<UnknownComponent> unknown,
      DecodedValue<?> source,
      IdentityHashMap<Object, List<UnknownComponent>> kept) {
    if (!unknown.isEmpty() && kept.put(value, unknown) == null && source.unknown().size() > 1) {
      for (UnknownComponent component : unknown) {
        for (Found inner : RecordFinder.recordsIn(component.value(), null)) {
          keep(
              inner.value(), source.unknown().getOrDefault(inner.value(), List.of()), source, kept);
        }
      }
    }
  }

  /** Matches the new records with those of the replaced values, and returns what is in doubt. */
  List<Doubt> match(Set<DecodedValue<?>> replaced) {
    replaced.forEach(this::checkAllFound);
    List<Original> before =
        originals.stream().filter(each -> replaced.contains(each.source)).toList();
    Map<Position, List<Original>> byPosition =
        before.stream()
            .filter(each -> each.position.stable())
            .collect(Collectors.groupingBy(each -> each.position));
    var unmatched = new ArrayList<Created>();
    var changed = new HashSet<Object>();
    for (Created each : created) {
      List<Original> predecessors =
          byPosition.getOrDefault(each.position, List.of()).stream()
              .filter(old -> old.value.getClass() == each.value.getClass())
              .toList();
      inherit(each, predecessors);
      if (predecessors.stream().noneMatch(old -> old.value.equals(each.value))) {
        changed.add(each.value);
        if (each.position.isRoot() ? predecessors.isEmpty() : !each.kept.containsKey(each.value)) {
          unmatched.add(each);
        }
      }
    }
    checkMoves(before, changed);
    checkLost(before, unmatched);
    return doubts;
  }

  /** A decoded record is missing from its value if a constructor or a set has discarded it. */
  private void checkAllFound(DecodedValue<?> source) {
    var reached = new IdentityHashMap<Object, List<UnknownComponent>>(1);
    source
        .unknown()
        .forEach((value, unknown) -> {
          if (byInstance.containsKey(value)) {
            keep(value, unknown, source, reached);
          }
        });
    source
        .unknown()
        .forEach((value, unknown) -> {
          if (!reached.containsKey(value)) {
            doubt(value, unknown);
          }
        });
  }

  private void inherit(Created heir, List<Original> predecessors) {
    for (Original old : predecessors) {
      List<UnknownComponent> earlier = heir.kept.get(heir.value);
      if ((old.reused && !old.value.equals(heir.value))
          || (earlier != null && !agree(earlier, old.unknown))) {
        doubt(old.value, old.unknown);
      } else if (earlier == null) {
        keep(heir.value, old.unknown, old.source, heir.kept);
      }
      old.inherited = true;
    }
  }

  private static boolean agree(List<UnknownComponent> one, List<UnknownComponent> other) {
    return one.size() == other.size()
        && one.stream()
            .allMatch(a ->
                other.stream()
                    .anyMatch(b ->
                        a.name().equals(b.name()) && Objects.deepEquals(a.value(), b.value())));
  }

  /** Finds copies at other positions. The entries of a map are independent, like entities. */
  private void checkMoves(List<Original> before, Set<Object> changed) {
    for (Original old : before) {
      if (!old.reused && !(old.inherited && old.position.isRoot()) && changed.contains(old.value)) {
        doubt(old.value, old.unknown);
      }
    }
  }

  private void checkLost(List<Original> before, List<Created> unmatched) {
    List<Original> lost = before.stream().filter(each -> !each.reused && !each.inherited).toList();
    if (lost.stream().allMatch(each -> each.unknown.isEmpty())) {
      return;
    }
    var traits = new HashSet<Object>();
    unmatched.forEach(each -> traits.addAll(traitsOf(each.value, each.position)));
    var reused = new HashMap<Object, Original>();
    before.stream().filter(each -> each.reused).forEach(each -> reused.put(each.twinKey(), each));
    for (Original old : lost) {
      // A resolver has kept the corresponding record of a concurrent version instead.
      Original twin = reused.get(old.twinKey());
      if ((twin != null && !twin.source.equals(old.source) && !agree(twin.unknown, old.unknown))
          || traitsOf(old.value, old.position).stream().anyMatch(traits::contains)) {
        doubt(old.value, old.unknown);
      }
    }
    inheritById(lost, unmatched);
  }

  /**
   * Returns what a record may share with its modified copy: the class, the position, a sealed
   * interface, or a component's name and value.
   */
  private static List<Object> traitsOf(Object value, Position position) {
    var traits = new ArrayList<Object>(List.of(value.getClass()));
    if (!position.steps().isEmpty()) {
      traits.add(position);
    }
    addSealedInterfaces(value.getClass(), traits);
    RecordFinder.fieldsOf(value).entrySet().stream()
        .filter(each -> !isZero(each.getValue()))
        .forEach(traits::add);
    return traits;
  }

  private static void addSealedInterfaces(Class<?> type, List<Object> traits) {
    for (Class<?> each : type.getInterfaces()) {
      if (each.isSealed()) {
        traits.add(each);
      }
      addSealedInterfaces(each, traits);
    }
  }

  private static boolean isZero(Object value) {
    return value.equals(false) || (value instanceof Number number && number.doubleValue() == 0);
  }

  /**
   * Pairs the records in lists and sets by their first component. They stay in doubt, so this
   * matters only to a build that seems to have removed the components, but may be an older one that
   * had not used the class before.
   */
  private void inheritById(List<Original> lost, List<Created> unmatched) {
    Map<List<?>, List<Original>> byId =
        lost.stream().collect(Collectors.groupingBy(each -> idOf(each.value, each.position)));
    Map<List<?>, List<Created>> heirsById =
        unmatched.stream().collect(Collectors.groupingBy(each -> idOf(each.value, each.position)));
    heirsById.forEach((id, heirs) -> {
      List<Original> candidates = byId.getOrDefault(id, List.of());
      if (!id.isEmpty() && heirs.size() == 1 && candidates.size() == 1) {
        inherit(heirs.getFirst(), candidates);
      }
    });
  }

  /** A number may be a quantity, so only a string or UUID identifies a record that has moved. */
  private static List<?> idOf(Object value, Position position) {
    var first = RecordFinder.fieldsOf(value).entrySet().stream().findFirst();
    if (first.isEmpty() || position.stable() || position.steps().isEmpty()) {
      return List.of();
    }
    boolean isName =
        first.get().getValue() instanceof String || first.get().getValue() instanceof UUID;
    return List.of(value.getClass(), first.get(), isName ? position.steps().getFirst() : position);
  }

  private void doubt(Object value, List<UnknownComponent> unknown) {
    unknown.forEach(each -> doubts.add(new Doubt(value.getClass(), each)));
  }
}
