package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.SharedResult;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.state.PNCounter;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import java.io.Serializable;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tasks and their submitters see each other's writes at the default level. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
@SuppressWarnings("NullAway.Init") // The fields are initialized before all tests.
final class SessionGuaranteesTest {

  private static final int ROUNDS = 12;
  private static LocalCluster cluster;
  private static Cusinart thinClient;
  private static Cusinart memberClient;

  enum Submitter {
    WORKER,
    THIN_CLIENT,
    /** Sends its tasks as actor messages. */
    MEMBER_CLIENT;

    Cusinart node() {
      return switch (this) {
        case WORKER -> cluster.nodes().getFirst();
        case THIN_CLIENT -> thinClient;
        case MEMBER_CLIENT -> memberClient;
      };
    }

    ExecutionEngine engine() {
      return node().engine();
    }

    PNCounter.Blocking counter(String name) {
      return counterOn(node(), name);
    }
  }

  record Increment() implements DistributedComputation<String, Long> {
    @Override
    public Long execute(String name, TaskContext task) {
      return task.state().pnCounter(name).blocking().increment(1);
    }
  }

  @BeforeAll
  static void start() {
    cluster = Cusinart.local(3);
    cluster.nodes().forEach(node -> StatePlugin.serveOnWorker(node.services()));
    thinClient = Cusinart.connect(joining("thin"));
    var withoutChannels =
        ConfigFactory.parseString("cusinart.transport.enabled = off")
            .withFallback(ReferenceConf.load("cusinart"));
    memberClient =
        Cusinart.connect(joining("member").withKernel(NodeSettings.from(withoutChannels).kernel()));
  }

  @AfterAll
  static void stop() {
    thinClient.close();
    memberClient.close();
    cluster.close();
  }

  private static NodeSettings joining(String name) {
    return NodeSettings.defaults()
        .withName(name)
        .withPort(0)
        .withSeeds(List.of(cluster.nodes().getFirst().self().address()));
  }

  private static PNCounter.Blocking counterOn(Cusinart node, String name) {
    return node.services().service(StateManager.class).pnCounter(name).blocking();
  }

  private static Cusinart worker(int round) {
    return cluster.nodes().get(round % 3);
  }

  private static Options on(int round) {
    return Options.DEFAULT.withTarget(Target.node(worker(round).self().id()));
  }

  @ParameterizedTest
  @EnumSource
  void taskAndSubmitterTakeTurns(Submitter from) {
    String name = "turns-" + from;
    for (int i = 0; i < ROUNDS; i++) {
      assertThat(from.counter(name).increment(1)).isEqualTo(2 * i + 1);
      assertThat(from.engine().submit(new Increment(), name, on(i)).join()).isEqualTo(2 * i + 2);
    }
  }

  @ParameterizedTest
  @EnumSource
  void submitterSeesAllWritesOfAJob(Submitter from) {
    String name = "job-" + from;
    for (int i = 1; i <= 3; i++) {
      var _ = from.engine().mapAll(new Increment(), Collections.nCopies(300, name));
      assertThat(from.counter(name).get()).isEqualTo(300L * i);
    }
  }

  @ParameterizedTest
  @EnumSource
  void jobSeesTheWritesThatProduceItsInputs(Submitter from) {
    String name = "inputs-" + from;
    Iterable<Long> inputs =
        LongStream.range(0, 100).map(_ -> from.counter(name).increment(1))::iterator;
    DistributedComputation<Long, Boolean> sees =
        (count, task) -> task.state().pnCounter(name).blocking().get() >= count;

    assertThat(from.engine().mapAll(sees, inputs)).containsOnly(true);
  }

  @ParameterizedTest
  @EnumSource
  void writesPassThroughAParentThatUsesNoState(Submitter from) {
    String name = "nested-" + from;
    DistributedComputation<Integer, Long> parent =
        (round, task) -> task.engine().submit(new Increment(), name, on(round + 1)).join();
    for (int i = 0; i < ROUNDS; i++) {
      assertThat(from.counter(name).increment(1)).isEqualTo(2 * i + 1);
      assertThat(from.engine().submit(parent, i, on(i)).join()).isEqualTo(2 * i + 2);
    }
  }

  @ParameterizedTest
  @EnumSource
  void submitterSeesTheWritesOfAFailedTask(Submitter from) {
    String name = "failed-" + from;
    DistributedComputation<String, Long> failing =
        (key, task) -> {
          throw new IllegalStateException("after " + new Increment().execute(key, task));
        };
    for (int i = 1; i <= ROUNDS; i++) {
      assertThatThrownBy(from.engine().submit(failing, name, on(i))::join)
          .hasMessageContaining("after " + i);
      assertThat(from.counter(name).get()).isEqualTo(i);
    }
  }

  @ParameterizedTest
  @EnumSource
  void taskSeesTheWritesBehindItsSharedInput(Submitter from) {
    String name = "shared-" + from;
    DistributedComputation<SharedResult<Long>, Long> next =
        (_, task) -> new Increment().execute(name, task);
    SharedResult<Long> last = from.engine().submitShared(new Increment(), name, on(0));
    for (int i = 1; i < ROUNDS; i++) {
      last = from.engine().submitShared(next, last, on(i));
    }

    assertThat(last.get()).isEqualTo(ROUNDS);
    assertThat(from.counter(name).get()).isEqualTo(ROUNDS);
  }

  /** Has no context, and reaches the state as through an injected bean. */
  record IncrementOn(int round, String name) implements Callable<Long>, Serializable {
    @Override
    public Long call() {
      return counterOn(worker(round), name).increment(1);
    }
  }

  @ParameterizedTest
  @EnumSource
  void callableAndSubmitterTakeTurns(Submitter from)
      throws ExecutionException, InterruptedException {
    String name = "callable-" + from;
    for (int i = 0; i < ROUNDS; i++) {
      assertThat(from.counter(name).increment(1)).isEqualTo(2 * i + 1);
      try (var executor = from.engine().asExecutorService(on(i))) {
        assertThat(executor.submit(new IncrementOn(i, name)).get()).isEqualTo(2 * i + 2);
      }
    }
  }

  @Test
  void programWithoutStateGetsNoToken() {
    try (Cusinart other = Cusinart.connect(joining("stateless"))) {
      DistributedComputation<Integer, Integer> identity = (value, _) -> value;
      counterOn(worker(0), "foreign").increment(1);
      var _ = other.engine().submit(identity, 1, on(0)).join();

      assertThat(other.services().service(StateSession.class).token()).isEqualTo(StateToken.NONE);
    }
  }

  @Test
  void unawaitedWritesThatStartTheStateAreSeen() {
    DistributedComputation<String, String> count =
        (name, task) -> {
          var _ = task.state().pnCounter(name).increment(1);
          return name;
        };
    try (LocalCluster fresh = Cusinart.local(2)) {
      Options remote = Options.DEFAULT.withTarget(Target.node(fresh.nodes().getLast().self().id()));
      var _ = fresh.engine().mapAll(count, Collections.nCopies(20, "first"), remote);

      assertThat(counterOn(fresh.nodes().getFirst(), "first").get()).isEqualTo(20);
    }
  }
}
