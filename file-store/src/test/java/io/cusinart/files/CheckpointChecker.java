package io.cusinart.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.actors.ActorOptions;
import io.cusinart.api.actors.Checkpointed;
import io.cusinart.api.actors.NamedActor;
import io.cusinart.core.Cusinart;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Writers that share the handle of a named actor, and confirm batches of new numbers with
 * checkpoints, while a test injects faults. The calls are a seeded mix of all kinds, from threads
 * and from tasks. No failed batch is repeated, so that nothing hides a wrong confirmation.
 */
final class CheckpointChecker implements AutoCloseable {
  private static final int WRITERS = 4;
  private static final ActorOptions IMPATIENT =
      ActorOptions.DEFAULT.withTimeout(Duration.ofMillis(500));

  /** The object of the actor. Between two calls, {@code open} is false. */
  static final class Ledger implements Checkpointed {
    private final Documents documents = new Documents();
    private boolean open;

    boolean add(int number) {
      return documents.numbers.add(number);
    }

    void waitHalfway() throws InterruptedException {
      open = true;
      new CountDownLatch(1).await();
    }

    @Override
    public void save(DataOutput out) throws IOException {
      out.writeBoolean(open);
      documents.save(out);
    }

    @Override
    public void load(DataInput in) throws IOException {
      open = in.readBoolean();
      documents.load(in);
    }
  }

  private final ExecutionEngine engine;
  private final String name;
  private final Supplier<Cusinart> programs;
  private final AtomicInteger numbers = new AtomicInteger();
  private final Set<Integer> confirmed = ConcurrentHashMap.newKeySet();
  private final AtomicInteger confirmedBatches = new AtomicInteger();
  private final List<CompletableFuture<Void>> writers;
  private volatile NamedActor<Ledger> shared;
  private volatile boolean stopped;

  /** Lets a program that then ends spawn the actor, and starts the writers. */
  CheckpointChecker(
      ExecutionEngine engine, String name, Supplier<Cusinart> programs, Random random) {
    this.engine = engine;
    this.name = name;
    this.programs = programs;
    try (Cusinart spawner = programs.get()) {
      var _ = named(spawner.engine());
      this.shared = named(engine);
    }
    this.writers =
        IntStream.range(0, WRITERS)
            .mapToObj(_ -> new Random(random.nextLong()))
            .map(own -> CompletableFuture.runAsync(() -> write(own), Thread::startVirtualThread))
            .toList();
  }

  private NamedActor<Ledger> named(ExecutionEngine of) {
    return of.named(name, Ledger.class, _ -> new Ledger(), ActorOptions.DEFAULT.withRestarts(1));
  }

  private void write(Random random) {
    while (!stopped) {
      if (!succeeds(() -> confirmBatch(shared, random))) {
        var _ = succeeds(() -> shared = named(engine));
      }
    }
  }

  private void confirmBatch(NamedActor<Ledger> ledger, Random random) {
    List<Integer> batch =
        IntStream.generate(numbers::incrementAndGet).limit(1 + random.nextInt(8)).boxed().toList();
    switch (random.nextInt(5)) {
      case 0 -> batch.forEach(number -> ledger.run(each -> each.add(number)));
      case 1 -> batch.forEach(number -> ledger.tell(each -> each.add(number)));
      case 2 -> batch.forEach(number -> ledger.ask(each -> each.add(number)));
      case 3 -> engine.mapAll((number, _) -> ledger.call(each -> each.add(number)), batch);
      default -> engine.mapAll((number, _) -> tell(ledger, number), batch);
    }
    ledger.checkpoint();
    confirmed.addAll(batch);
    confirmedBatches.incrementAndGet();
  }

  private static boolean tell(NamedActor<Ledger> ledger, int number) {
    ledger.tell(each -> each.add(number));
    return true;
  }

  /** A job wraps the failure of its task, and any other failure is a fault of the runtime. */
  private static boolean succeeds(Runnable calls) {
    try {
      calls.run();
      return true;
    } catch (RuntimeFailure.Indeterminate | RuntimeFailure.Unavailable _) {
      return false;
    } catch (RuntimeFailure.ComputationFailed failed) {
      assertThat(failed.remoteType())
          .as(failed.getMessage())
          .isIn(
              RuntimeFailure.Indeterminate.class.getName(),
              RuntimeFailure.Unavailable.class.getName());
      return false;
    }
  }

  /** Makes a call that is interrupted halfway, unless it times out before it starts. */
  void interruptCall() {
    try {
      engine.named(name, Ledger.class, null, IMPATIENT).run(Ledger::waitHalfway);
    } catch (RuntimeFailure | CancellationException _) {
      // Without a factory, it also fails if the actor has no object just now.
    }
  }

  /** Lets another program stop the object, race for its successor, confirm a batch and end. */
  void replaceByProgramThatEnds(Random random) {
    try (Cusinart program = programs.get()) {
      var _ = succeeds(() -> named(program.engine()).stop());
      int number = numbers.incrementAndGet();
      if (succeeds(() -> confirm(named(program.engine()), number, random.nextBoolean()))) {
        confirmed.add(number);
      }
    }
  }

  private static void confirm(NamedActor<Ledger> ledger, int number, boolean byClosing) {
    ledger.run(each -> each.add(number));
    if (byClosing) {
      ledger.close();
    } else {
      ledger.checkpoint();
    }
  }

  /** Returns the worker of the last known object. */
  String worker() {
    return shared.node().value();
  }

  /** Waits until the writers have confirmed further batches, and fails if one of them has. */
  void awaitProgress() {
    int wanted = confirmedBatches.get() + 2 * WRITERS;
    FilesCluster.await(() ->
        assertThat(
                confirmedBatches.get() >= wanted
                    || writers.stream().anyMatch(CompletableFuture::isDone))
            .as("the writers go on")
            .isTrue());
    writers.stream().filter(CompletableFuture::isDone).forEach(Stages::join);
  }

  /** Checks that the saved state is one between two calls, and has each confirmed number. */
  void verify() {
    close();
    named(engine).stop();
    NamedActor<Ledger> loaded = named(engine);
    assertThat(loaded.<Boolean>call(each -> each.open)).as("a call was saved halfway").isFalse();
    Set<Integer> held = loaded.call(each -> each.documents.numbers);
    assertThat(confirmed.stream().filter(each -> !held.contains(each)))
        .as("the lost ones of %s confirmed numbers", confirmed.size())
        .isEmpty();
  }

  @Override
  public void close() {
    stopped = true;
    writers.forEach(Stages::join);
  }
}
