package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Stages;
import io.cusinart.api.state.ConflictResolver;
import io.cusinart.api.state.Replicated;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lists, arrays and plain objects that users change in place. */
@Tag("cluster")
@Timeout(60)
final class ChangesInPlaceTest {

  /** A class without its own {@code equals}. */
  static final class Box {
    int number;
  }

  private static Cusinart worker;
  private static Cusinart client;

  @BeforeAll
  static void start() {
    worker = ApplicationNodes.worker(Box.class.getClassLoader());
    client = ApplicationNodes.client(Box.class.getClassLoader(), "client", worker);
  }

  @AfterAll
  static void stop() {
    client.close();
    worker.close();
  }

  private static List<StateManager> states() {
    return List.of(ApplicationNodes.stateOf(worker), ApplicationNodes.stateOf(client));
  }

  private static Object create(String type, int number) {
    return set(
        switch (type) {
          case "list" -> new ArrayList<>(List.of(0));
          case "array" -> new int[1];
          default -> new Box();
        },
        number);
  }

  @SuppressWarnings("unchecked") // The lists hold integers.
  private static Object set(Object value, int number) {
    switch (value) {
      case int[] array -> array[0] = number;
      case Box box -> box.number = number;
      default -> ((List<Integer>) value).set(0, number);
    }
    return value;
  }

  private static int numberOf(Object value) {
    return switch (value) {
      case int[] array -> array[0];
      case Box box -> box.number;
      default -> (Integer) ((List<?>) value).getFirst();
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"list", "array", "class"})
  void updateStoresChangesInPlaceUnlessItThrows(String type) {
    for (StateManager state : states()) {
      check(
          state.lwwRegister("register"),
          Optional.of(create(type, 1)),
          each -> each.stream().toList());
      check(
          state.versioned("versioned", ConflictResolver.keepAll()),
          Optional.of(create(type, 1)),
          each -> each.stream().toList());
      check(state.orMap("values"), Map.of("a", create(type, 1)), Map::values);
      check(state.orMap("keys"), Map.of(create(type, 1), "a"), Map::keySet);
      check(state.orSet("set"), Set.of(create(type, 1)), each -> each);
    }
  }

  private static <V> void check(
      Replicated<V> replicated, V initial, Function<V, Collection<Object>> objects) {
    var handle = replicated.blocking();
    UnaryOperator<V> increment =
        value -> {
          objects.apply(value).forEach(each -> set(each, numberOf(each) + 1));
          return value;
        };
    var _ = increment.apply(handle.update(_ -> initial));
    var _ = increment.apply(handle.get());
    assertThatThrownBy(() ->
            handle.update(value -> {
              throw new IllegalStateException("after " + increment.apply(value));
            }))
        .hasMessageContaining("after");
    handle.update(increment);
    assertThat(objects.apply(handle.get()))
        .as(replicated.name())
        .map(ChangesInPlaceTest::numberOf)
        .containsExactly(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"list", "array", "class"})
  void updateWithoutAChangeWritesNothing(String type) {
    var value = states().getFirst().versioned("same", ConflictResolver.keepAll()).blocking();
    value.set(create(type, 1));
    String id = value.versions().getFirst().id();
    value.update(same -> same);
    assertThat(value.versions().getFirst().id()).isEqualTo(id);
  }

  @Test
  void queuedCallsUseTheirArgumentsAsTheyWere() {
    var value = states().getLast().versioned("queued", ConflictResolver.keepAll());
    var set = states().getLast().orSet("queued-set");
    set.blocking().add(List.of(1));
    var changed = new CompletableFuture<Boolean>();
    var _ =
        value.update(same -> {
          changed.join();
          return same;
        });
    var _ =
        set.update(same -> {
          changed.join();
          return same;
        });
    Object argument = create("list", 1);
    var _ = value.resolve(argument);
    var contained = set.contains(argument);
    set(argument, 2);
    changed.complete(true);
    assertThat(List.of(value.blocking().get(), Stages.join(contained)))
        .isEqualTo(List.of(Optional.of(List.of(1)), true));
  }

  @Test
  @Timeout(30)
  void subscriberThatChangesItsValueMissesNoWrite() throws Exception {
    for (StateManager state : states()) {
      var register = state.lwwRegister("watched");
      register.blocking().set(create("list", 1));
      var received = new LinkedBlockingQueue<Object>();
      register.changes().subscribe(new Recorder(received));
      register.blocking().set(set(received.take(), 2));
      assertThat(received.take()).isEqualTo(List.of(2));
    }
  }

  private record Recorder(Queue<Object> received) implements Flow.Subscriber<Optional<Object>> {
    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(2);
    }

    @Override
    public void onNext(Optional<Object> value) {
      value.ifPresent(received::add);
    }

    @Override
    public void onError(Throwable failure) {
      received.add(failure);
    }

    @Override
    public void onComplete() {}
  }

  @ParameterizedTest
  @ValueSource(strings = {"list", "array", "class"})
  void historyHasTheVersionsThatAResolverHasChanged(String type, @TempDir Path folder) {
    var workers = new SimulatedWorkers(worker, folder, new Random(1));
    ConflictResolver<Object> union =
        ConflictResolver.merging((a, b) -> set(a, numberOf(a) | numberOf(b)));
    var value = workers.at(0).versioned("merged", union).blocking();
    value.set(create(type, 1));
    workers.at(1).versioned("merged", union).blocking().set(create(type, 2));
    workers.replicas.converge();

    assertThat(value.get().map(ChangesInPlaceTest::numberOf)).contains(3);
    assertThat(value.history().getFirst().lost())
        .map(each -> numberOf(each.value()))
        .containsExactlyInAnyOrder(1, 2);
  }
}
