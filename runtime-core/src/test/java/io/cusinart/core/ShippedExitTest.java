package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Outcome;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that shipped code cannot end the JVM of its worker, which is that of this test. */
@Tag("cluster")
@Timeout(180)
@Tag("client")
public final class ShippedExitTest {

  /** Holds a task that ignores its exit. Public, because shipped code uses it. */
  public static final Semaphore HOLD = new Semaphore(0);

  private static final String BODY =
      """
      interface Exit extends java.util.function.IntConsumer, java.io.Serializable {}
      class Tool { static { if (true) System.exit(9); } }
      var never = new java.util.concurrent.CountDownLatch(1);
      switch (input.toString()) {
        case "system", "7" -> System.exit(0);
        case "runtime" -> Runtime.getRuntime().exit(2);
        case "halt" -> Runtime.getRuntime().halt(0);
        case "reference" -> OptionalInt.of(3).ifPresent(System::exit);
        case "bound" -> OptionalInt.of(4).ifPresent(Runtime.getRuntime()::halt);
        case "unbound" -> ((java.util.function.ObjIntConsumer<Runtime>) Runtime::exit).accept(Runtime.getRuntime(), 5);
        case "exception" -> { try { System.exit(0); } catch (Exception e) { never.await(); } }
        case "throwable" -> { try { System.exit(0); } catch (Throwable e) { return "caught"; } }
        case "twice" -> { try { System.exit(0); } catch (Throwable e) { System.exit(1); } }
        case "unavailable" -> {
          try { System.exit(0); }
          finally { throw new RuntimeFailure.Unavailable("retry", java.time.Duration.ofMillis(1)); }
        }
        case "thread" -> { new Thread(() -> System.exit(6)).start(); never.await(); }
        case "virtual" -> Thread.startVirtualThread(() -> System.exit(6)).join();
        case "pool" -> {
          try (var pool = java.util.concurrent.Executors.newFixedThreadPool(1)) { pool.submit(() -> System.exit(7)); }
        }
        case "common" -> java.util.concurrent.CompletableFuture.runAsync(() -> System.exit(8)).join();
        case "initializer" -> new Tool();
        case "nested" -> task.engine().submit(this, "system").join();
        case "ignored" -> {
          try { System.exit(0); }
          catch (Throwable e) { io.cusinart.core.ShippedExitTest.HOLD.acquireUninterruptibly(); }
        }
        case "serializable" -> { Exit exit = System::exit; return exit; }
        default -> {}
      }
      return input;
      """;

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static Cusinart worker;

  @SuppressWarnings("NullAway.Init")
  private static Cusinart client;

  @SuppressWarnings("NullAway.Init")
  private static DistributedComputation<Object, Object> body;

  @BeforeAll
  static void startCluster(@TempDir Path directory) throws IOException {
    worker = Cusinart.start(NodeSettings.defaults(), TestBuild.withCode("shipping = on"));
    client = Cusinart.connect(worker.self().address());
    body = TestBuild.compile(directory, 0, BODY).useOn(client);
  }

  @AfterAll
  static void stopCluster() {
    HOLD.release();
    client.close();
    worker.close();
  }

  @ParameterizedTest
  @CsvSource({
    "system, System.exit(0)",
    "runtime, Runtime.exit(2)",
    "halt, Runtime.halt(0)",
    "reference, System.exit(3)",
    "bound, Runtime.halt(4)",
    "unbound, Runtime.exit(5)",
    "exception, System.exit(0)",
    "throwable, System.exit(0)",
    "twice, System.exit(0)",
    "unavailable, System.exit(0)",
    "thread, System.exit(6)",
    "virtual, System.exit(6)",
    "pool, System.exit(7)",
    "common, System.exit(8)",
    "initializer, System.exit(9)",
    "nested, System.exit(0)",
    "ignored, System.exit(0)"
  })
  void exitFailsItsTaskInOneAttempt(String way, String call) {
    var outcome = client.engine().submit(body, way).outcome().toCompletableFuture().join();

    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Failed.class,
            failed -> assertThat(failed.cause()).hasMessageContaining("the task called " + call));
    assertThat(outcome.receipt().attempts()).hasSize(1);
    assertThat(client.engine().submit(body, "next").join()).isEqualTo("next");
  }

  @Test
  void exitFailsOnlyItsElementOfAJob() {
    List<Object> inputs =
        IntStream.range(0, 2_000).mapToObj(each -> (Object) (each == 1_500 ? 7 : -each)).toList();

    try (var outcomes = client.engine().stream(body, inputs)) {
      assertThat(
              outcomes.filter(each -> !(each.outcome() instanceof Outcome.Completed<?>)).toList())
          .hasSize(1);
    }
  }

  @Test
  void failureNamesTheLineOfTheCall() {
    assertThatThrownBy(() -> client.engine().submit(body, "system").join())
        .hasMessageContaining("ExitError at app.App.execute(App.java:");
  }

  @Test
  void resultAfterACaughtExitIsNotShared() {
    assertThatThrownBy(() -> client.engine().submitShared(body, "throwable").get())
        .hasMessageContaining("the task called System.exit(0)");
  }

  @Test
  void referenceToExitCanStillBeSent() {
    assertThat(client.engine().submit(body, "serializable").join()).isInstanceOf(IntConsumer.class);
  }
}
