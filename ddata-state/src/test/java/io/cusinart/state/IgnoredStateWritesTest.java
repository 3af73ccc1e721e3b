package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.api.state.ConflictResolver;
import io.cusinart.api.state.ORSet;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.settings.NodeSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A task or a program does not succeed if it has ignored a write that has failed. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
@SuppressWarnings("NullAway.Init") // The field is initialized before all tests.
final class IgnoredStateWritesTest {

  private static final String IGNORED = "a write whose stage was ignored has failed";
  private static final String TOO_LARGE = "x".repeat(20_000);
  private static final int MANY = 25_000;
  private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    cluster = Cusinart.local(1);
    StatePlugin.serveOnWorker(cluster.nodes().getFirst().services());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static ExecutionEngine engine() {
    return cluster.nodes().getFirst().engine();
  }

  private static Cusinart connect(String name) {
    return Cusinart.connect(
        NodeSettings.defaults()
            .withName(name)
            .withPort(0)
            .withSeeds(List.of(cluster.nodes().getFirst().self().address())));
  }

  private static void addAll(ORSet<Integer> set, int count) {
    for (int i = 0; i < count; i++) {
      var _ = set.add(i);
    }
  }

  /** Each write fails, because its name belongs to another kind. */
  enum FailingWrite implements DistributedComputation<Integer, String> {
    INCREMENT,
    UPDATE_COUNTER,
    ADD,
    REMOVE,
    UPDATE_SET,
    PUT,
    UPDATE_MAP,
    SET,
    UPDATE_REGISTER,
    ENABLE,
    DISABLE,
    SET_VERSION,
    UPDATE_VERSION;

    private CompletionStage<?> write(StateManager state, String name) {
      return switch (this) {
        case INCREMENT -> state.pnCounter(name).increment();
        case UPDATE_COUNTER -> state.pnCounter(name).update(count -> count + 1);
        case ADD -> state.orSet(name).add(1);
        case REMOVE -> state.orSet(name).remove(1);
        case UPDATE_SET -> state.orSet(name).update(_ -> Set.of(1));
        case PUT -> state.orMap(name).put(1, 1);
        case UPDATE_MAP -> state.orMap(name).update(_ -> Map.of(1, 1));
        case SET -> state.lwwRegister(name).set(1);
        case UPDATE_REGISTER -> state.lwwRegister(name).update(_ -> Optional.of(1));
        case ENABLE -> state.flag(name).enable();
        case DISABLE -> state.flag(name).disable();
        case SET_VERSION -> state.versioned(name, ConflictResolver.keepAll()).set(1);
        case UPDATE_VERSION ->
            state.versioned(name, ConflictResolver.keepAll()).update(_ -> Optional.of(1));
      };
    }

    @Override
    public String execute(Integer input, TaskContext task) {
      var _ = task.state().gCounter("taken").blocking().increment(1);
      var _ = write(task.state(), "taken");
      return "done";
    }
  }

  @ParameterizedTest
  @EnumSource
  void taskFailsWithAWriteThatItHasIgnored(FailingWrite write) {
    assertThatThrownBy(() -> Stages.join(engine().execute(write, 0)))
        .hasMessageContaining(IGNORED)
        .hasMessageContaining("[taken] is of the kind");
  }

  @Test
  void onlyTheInputsThatIgnoreAFailureFail() {
    DistributedComputation<Integer, Integer> add =
        (input, task) -> {
          ORSet<String> set = task.state().orSet("mixed");
          CompletionStage<Void> added = set.add(input % 4 == 0 ? "small" : TOO_LARGE);
          if (input % 4 == 1) {
            var _ = added.handle((_, failure) -> failure != null);
          } else if (input % 4 == 2) {
            assertThatThrownBy(() -> Stages.join(added)).isInstanceOf(RuntimeFailure.Invalid.class);
          }
          return input;
        };
    List<Integer> inputs = IntStream.range(0, 40).boxed().toList();

    try (var outcomes = engine().stream(add, inputs)) {
      assertThat(outcomes.filter(each -> !(each.outcome() instanceof Outcome.Completed)))
          .extracting(each -> each.input() % 4)
          .hasSize(10)
          .containsOnly(3);
    }
  }

  @Test
  void taskFailsWithAWriteOfItsOtherThread() {
    DistributedComputation<Integer, Integer> add =
        (input, task) -> {
          ORSet<String> set = task.state().orSet("threads");
          Thread.startVirtualThread(
                  () -> {
                    var _ = set.add(TOO_LARGE);
                  })
              .join();
          return input;
        };

    assertThatThrownBy(() -> Stages.join(engine().execute(add, 0))).hasMessageContaining(IGNORED);
  }

  @Test
  void closeOfAnActorReportsTheWriteThatACallHasIgnored() {
    ActorHandle<ORSet<String>> actor = engine().spawn(task -> task.state().<String>orSet("actor"));
    actor.tell(set -> {
      var _ = set.add(TOO_LARGE);
    });

    assertThatThrownBy(actor::close).hasMessageContaining(IGNORED);
  }

  @Test
  void taskThatStartsTheStateStoresAllItsWrites() {
    DistributedComputation<Integer, Integer> fill =
        (count, task) -> {
          ORSet<Integer> set = task.state().orSet("first-use");
          addAll(set, count);
          return set.blocking().size();
        };
    try (LocalCluster fresh = Cusinart.local(3)) {
      fresh.nodes().forEach(node -> StatePlugin.serveOnWorker(node.services()));

      assertThat(Stages.join(fresh.nodes().getFirst().engine().execute(fill, MANY)))
          .isEqualTo(MANY);
    }
  }

  @Test
  void programWaitsAtTheLimitOfOpenCalls() throws InterruptedException {
    try (Cusinart client = connect("many")) {
      ORSet<Integer> set = client.services().service(StateManager.class).orSet("many");
      // The tests run in a fork/join pool, whose threads never wait for room.
      Thread.ofPlatform().daemon(false).start(() -> addAll(set, MANY)).join();

      assertThat(set.blocking().size()).isEqualTo(MANY);
    }
  }

  @Test
  void closeOfAProgramReportsAnIgnoredFailureOnce() {
    Cusinart client = connect("ignoring");
    StateManager state = client.services().service(StateManager.class);
    var _ = state.gCounter("of-program").blocking().increment(1);
    var _ = state.flag("of-program").enable();

    assertThatThrownBy(client::close)
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining(IGNORED);
    client.close();
  }

  @Test
  void programThatHasHandledAFailureClosesNormally() {
    try (Cusinart client = connect("handling")) {
      ORSet<String> set = client.services().service(StateManager.class).orSet("handled");

      assertThatThrownBy(() -> set.blocking().add(TOO_LARGE))
          .isInstanceOf(RuntimeFailure.Invalid.class);
    }
  }
}
