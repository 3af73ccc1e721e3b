package io.cusinart.childjvms.driver;

import io.cusinart.childjvms.driver.HolderStateMachine.Call;
import io.cusinart.childjvms.driver.HolderStateMachine.Outgoing;
import io.cusinart.childjvms.driver.HolderStateMachine.Reply;
import io.cusinart.childjvms.driver.HolderStateMachine.Stored;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link HolderStateMachine} of each program that this worker holds, stores its state, and
 * exchanges its messages. It has a platform thread, because the tasks of a program may occupy the
 * carriers of all virtual threads for longer than a lease. Thread-safe.
 */
final class HolderService {

  private static final Logger LOG = LoggerFactory.getLogger(HolderService.class);
  private static final Duration TICK = Duration.ofSeconds(1);

  /** A late reply still renews a lease, which matters on busy machines. */
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

  /** The time after its start for which a holder waits for the other workers of its cluster. */
  private static final Duration CLUSTER_WAIT = Duration.ofMinutes(2);

  private static final PeerProtocol<Call, Reply> PROTOCOL =
      PeerProtocol.of("cusinart-restarts", RecordCodec.of(Call.class), RecordCodec.of(Reply.class));

  private final KernelServices kernel;
  private final DriverHost host;
  private final HolderFiles<Stored> files;
  private final PeerClient<Call, Reply> peers;
  private final long startNanos;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("cusinart-restarts").factory());

  // Guarded by this object.
  private final HolderDisk disk;
  private final Map<ProgramName, HeldProgram> programs = new HashMap<>();
  private Consumer<HeldProgram> listener = _ -> {};
  private boolean ticking;
  private boolean recovering;
  private String lastFailure = "";

  /** Reads the programs of earlier runs from a directory, which need not exist. */
  HolderService(KernelServices kernel, DriverHost host, Path directory) {
    this.kernel = kernel;
    this.host = host;
    this.files = new HolderFiles<>(directory, Stored.class);
    this.disk = new HolderDisk(directory, CALL_TIMEOUT);
    files.recover().forEach((name, state) -> programs.put(name, create(name, state)));
    this.recovering = !programs.isEmpty();
    this.startNanos = kernel.scheduler().nanoTime();
    this.peers =
        kernel
            .peers()
            .register(
                PROTOCOL, (_, call) -> CompletableFuture.supplyAsync(() -> onCall(call), thread));
  }

  /** Sets the listener that is called for each program at each tick. It must not block. */
  synchronized void start(Consumer<HeldProgram> newListener) {
    listener = newListener;
    if (!programs.isEmpty()) {
      startTicking();
    }
  }

  /** A worker that holds no program has no thread. */
  private void startTicking() {
    if (!ticking) {
      ticking = true;
      Runnable tick =
          () -> {
            var _ = tick();
          };
      var _ = thread.scheduleWithFixedDelay(tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private HeldProgram create(ProgramName name, Stored state) {
    var machine =
        new HolderStateMachine(
            host.worker().value(),
            state,
            () -> TimeUnit.NANOSECONDS.toMillis(kernel.scheduler().nanoTime()),
            () -> Instant.ofEpochMilli(kernel.scheduler().currentTimeMillis()),
            changed -> disk.write(() -> files.write(name, changed)));
    return new HeldProgram(name, machine, host);
  }

  /** Stores the record of a program that this worker has not held before. */
  synchronized HeldProgram add(ProgramName name, HolderRecord record) {
    var state = new Stored(record, record.term());
    disk.write(() -> files.write(name, state));
    HeldProgram program = create(name, state);
    programs.put(name, program);
    startTicking();
    return program;
  }

  synchronized void remove(ProgramName name) {
    try {
      disk.write(() -> files.delete(name));
      programs.remove(name);
    } catch (UncheckedIOException failed) {
      warn(name, failed);
    }
  }

  /** Applies a function to a program, which must not be used outside of it. */
  synchronized <T> Optional<T> apply(ProgramName name, Function<HeldProgram, T> function) {
    return Optional.ofNullable(programs.get(name)).map(function);
  }

  /** Applies a function to each program that passes a test. */
  synchronized <T> List<T> select(
      Predicate<HolderStateMachine> test, Function<HeldProgram, T> function) {
    return programs.values().stream()
        .filter(each -> test.test(each.machine()))
        .map(function)
        .toList();
  }

  /** Waits for at most this time until a program passes a test. */
  synchronized void await(ProgramName name, Predicate<HolderStateMachine> test, Duration timeout) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    try {
      while (!apply(name, each -> test.test(each.machine())).orElse(false)
          && deadlineNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isUsable(ProgramName name) {
    return !host.isLeaving() && disk.isWritable() && host.launches().find(name).isPresent();
  }

  private synchronized Reply onCall(Call call) {
    ProgramName name = ProgramName.parse(call.record().status().name());
    HeldProgram program = programs.get(name);
    try {
      if (program == null) {
        // Only a leader adds a holder. A worker that has lost its record must not vote.
        boolean added = call.renewal() || call.record().settled();
        if (!added || host.launches().find(name).isEmpty()) {
          throw DriverClient.unavailable(
              "worker %s does not hold %s".formatted(host.worker(), name));
        }
        program = add(name, call.record());
      }
      Reply reply = program.machine().onCall(call, isUsable(name));
      afterChange(program);
      return reply;
    } catch (UncheckedIOException failed) {
      warn(name, failed);
      if (program == null) {
        throw DriverClient.unavailable(String.valueOf(failed.getMessage()));
      }
      return program.machine().refusal();
    }
  }

  private synchronized void onReply(HeldProgram program, Outgoing sent, Reply reply) {
    try {
      if (programs.containsValue(program)) {
        program.machine().onReply(sent, reply);
        afterChange(program);
      }
    } catch (UncheckedIOException failed) {
      warn(program.name(), failed);
    }
  }

  private void afterChange(HeldProgram program) {
    program.enforceLease();
    notifyAll();
  }

  /** Runs a tick soon, and completes when the other holders have replied or timed out. */
  synchronized CompletableFuture<?> tickNow() {
    return ticking
        ? CompletableFuture.completedFuture(true).thenComposeAsync(_ -> tick(), thread)
        : CompletableFuture.completedFuture(true);
  }

  private synchronized CompletableFuture<Void> tick() {
    var replies = new ArrayList<CompletableFuture<?>>();
    boolean ready = !awaitsCluster();
    if (programs.values().stream().anyMatch(each -> !each.machine().record().settled())
        || !disk.isWritable()) {
      disk.probe();
    }
    for (HeldProgram program : programs.values()) {
      guard(program, program::enforceLease);
      guard(program, () -> listener.accept(program));
      if (!disk.isWritable()) {
        // Without calls, this holder neither renews its lease nor stands for election.
        continue;
      }
      boolean canRun = ready && isUsable(program.name()) && host.findRefusal().isEmpty();
      guard(
          program,
          () ->
              program
                  .machine()
                  .tick(canRun)
                  .forEach(call -> send(program, call).ifPresent(replies::add)));
    }
    notifyAll();
    return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new));
  }

  /** An exception would end the ticks of all programs. */
  private void guard(HeldProgram program, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException failed) {
      warn(program.name(), failed);
    }
  }

  /** An attempt that started before the rest of the cluster could fail for lack of its stores. */
  private boolean awaitsCluster() {
    MembershipView view = kernel.membership().now();
    recovering &=
        view.others().size() + 1 < view.expectedWorkers()
            && kernel.scheduler().nanoTime() - startNanos < CLUSTER_WAIT.toNanos();
    return recovering;
  }

  private Optional<CompletableFuture<?>> send(HeldProgram program, Outgoing call) {
    return kernel.membership().now().others().stream()
        .filter(peer -> peer.id().value().equals(call.to()))
        .findFirst()
        .map(peer ->
            peers
                .call(peer, call.call(), CALL_TIMEOUT)
                .thenAcceptAsync(reply -> onReply(program, call, reply), thread)
                .handle((_, _) -> true)
                .toCompletableFuture());
  }

  /** Logs a failure once, although it recurs every second. */
  private void warn(ProgramName name, RuntimeException failed) {
    String reason = failed.toString();
    if (!reason.equals(lastFailure)) {
      lastFailure = reason;
      LOG.warn("The state of program [{}] cannot be updated: {}", name, reason);
    }
  }
}
