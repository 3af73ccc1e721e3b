package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Stages;
import io.cusinart.api.state.ConflictResolver;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.ORMap;
import io.cusinart.api.state.ORSet;
import io.cusinart.api.state.Replicated;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.Version;
import io.cusinart.api.state.Versioned;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One name on one node at one time. Makes each call both on a handle and on the {@link StateModel}.
 *
 * @param expires the time at which a write of this moment expires
 */
record ModelledName(
    StateManager state,
    Consistency level,
    StateModel model,
    StateKind kind,
    String name,
    long now,
    long expires) {

  static final int ELEMENTS = 40;

  /** About 20 elements of this size fill the home of a collection. */
  private static final String PADDING = "x".repeat(10_000);

  /** A set element, which has several encodings. */
  record Item(int id, List<String> text) {

    static Item of(int id, boolean mutable) {
      return new Item(id, mutable ? new ArrayList<>(List.of(PADDING)) : Arrays.asList(PADDING));
    }
  }

  private StateModel.Write write(int element, int value) {
    return new StateModel.Write(name, element, value, now, expires);
  }

  private Replicated<?> handle() {
    return switch (kind) {
      case G_COUNTER -> state.gCounter(name).at(level);
      case PN_COUNTER -> state.pnCounter(name).at(level);
      case OR_SET -> set();
      case OR_MAP -> map();
      case LWW_REGISTER -> state.lwwRegister(name).at(level);
      case FLAG -> state.flag(name).at(level);
      case VERSIONED -> versioned();
    };
  }

  private ORSet<Item> set() {
    return state.<Item>orSet(name).at(level);
  }

  /** The model's value of an entry is the length of its text. */
  private ORMap<Integer, String> map() {
    return state.<Integer, String>orMap(name).at(level);
  }

  private Versioned<Integer> versioned() {
    return state.<Integer>versioned(name, ConflictResolver.keepAll()).at(level);
  }

  /** Makes a random write. The model stays as it is if the call fails. */
  void change(Random random) {
    int element = random.nextInt(ELEMENTS);
    int value = random.nextInt(7_000, PADDING.length());
    switch (random.nextInt(16)) {
      case 0 -> delete(random.nextBoolean());
      case 1, 2, 3, 4 -> remove(element, value);
      case 5, 6, 7 -> update(element, value);
      default -> put(element, value);
    }
  }

  private void delete(boolean byName) {
    CompletionStage<?> deleted = byName ? state.delete(name, level) : handle().delete();
    Stages.join(deleted);
    model.remove(name, _ -> true);
  }

  private void put(int element, int value) {
    switch (kind) {
      case G_COUNTER -> state.gCounter(name).at(level).blocking().increment(value);
      case PN_COUNTER -> state.pnCounter(name).at(level).blocking().increment(value);
      case OR_SET -> set().blocking().add(Item.of(element, value % 2 == 0));
      case OR_MAP -> map().blocking().put(element, PADDING.substring(0, value));
      case LWW_REGISTER -> state.lwwRegister(name).at(level).blocking().set(value);
      case FLAG -> state.flag(name).at(level).blocking().enable();
      case VERSIONED -> versioned().blocking().resolve(value);
    }
    switch (kind) {
      case G_COUNTER, PN_COUNTER -> model.add(write(0, value));
      case OR_SET, OR_MAP -> model.put(write(element, value));
      case LWW_REGISTER, FLAG, VERSIONED -> model.put(write(0, value));
    }
  }

  private void remove(int element, int value) {
    switch (kind) {
      case G_COUNTER, PN_COUNTER -> handle().blocking().delete();
      case OR_SET -> Stages.join(set().remove(Item.of(element, value % 2 == 0)));
      case OR_MAP -> Stages.join(map().remove(element));
      case LWW_REGISTER ->
          state.lwwRegister(name).at(level).blocking().update(_ -> Optional.empty());
      case FLAG -> Stages.join(state.flag(name).at(level).disable());
      case VERSIONED -> versioned().blocking().update(_ -> Optional.empty());
    }
    model.remove(
        name, each -> each == element || (kind != StateKind.OR_SET && kind != StateKind.OR_MAP));
  }

  /** Sets a counter, or replaces a collection by the elements below a bound. */
  private void update(int bound, int value) {
    List<Integer> wanted = IntStream.range(0, bound).boxed().toList();
    switch (kind) {
      case PN_COUNTER -> {
        state.pnCounter(name).at(level).blocking().update(_ -> (long) -value);
        model.add(write(0, (int) (-value - sum())));
      }
      case OR_SET -> {
        set()
            .blocking()
            .update(_ -> wanted.stream().map(id -> Item.of(id, false)).collect(Collectors.toSet()));
        replaceElements(wanted, value, _ -> true);
      }
      case OR_MAP -> {
        map()
            .blocking()
            .update(_ ->
                wanted.stream()
                    .collect(Collectors.toMap(id -> id, _ -> PADDING.substring(0, value))));
        replaceElements(wanted, value, old -> old == value);
      }
      default -> put(bound, value);
    }
  }

  private void replaceElements(List<Integer> wanted, int value, Predicate<Integer> isUnchanged) {
    Map<Integer, Integer> before = model.values(name, now);
    model.remove(name, each -> !wanted.contains(each));
    wanted.stream()
        .filter(each -> !before.containsKey(each) || !isUnchanged.test(before.get(each)))
        .forEach(each -> model.put(write(each, value)));
  }

  private long sum() {
    return model.live(name, now).mapToLong(StateModel.Write::value).sum();
  }

  /** Compares all reads with the model. Single elements come first, since a read repairs. */
  void check(int element) {
    Map<Integer, Integer> values = model.values(name, now);
    switch (kind) {
      case G_COUNTER, PN_COUNTER -> assertThat(handle().blocking().get()).as(name).isEqualTo(sum());
      case OR_SET -> checkSet(values.keySet(), element);
      case OR_MAP -> checkMap(values, element);
      case LWW_REGISTER ->
          assertThat(handle().blocking().get())
              .as(name)
              .isEqualTo(Optional.ofNullable(values.get(0)));
      case FLAG -> assertThat(handle().blocking().get()).as(name).isEqualTo(!values.isEmpty());
      case VERSIONED ->
          assertThat(versioned().blocking().versions().stream().map(Version::value))
              .as(name)
              .hasSameElementsAs(model.live(name, now).map(StateModel.Write::value).toList());
    }
  }

  private void checkSet(Set<Integer> expected, int element) {
    var set = set().blocking();
    assertThat(set.contains(Item.of(element, true))).as(name).isEqualTo(expected.contains(element));
    assertThat(set.size()).as(name).isEqualTo(expected.size());
    assertThat(set.get().stream().map(Item::id))
        .as(name)
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  private void checkMap(Map<Integer, Integer> expected, int key) {
    var map = map().blocking();
    assertThat(map.get(key).map(String::length))
        .as(name)
        .isEqualTo(Optional.ofNullable(expected.get(key)));
    assertThat(map.size()).as(name).isEqualTo(expected.size());
    var lengths = new HashMap<Integer, Integer>();
    map.get().forEach((each, text) -> lengths.put(each, text.length()));
    assertThat(lengths).as(name).isEqualTo(expected);
  }
}
