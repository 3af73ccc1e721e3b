package io.cusinart.childjvms.driver;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.childjvms.driver.HolderStateMachine.Outgoing;
import io.cusinart.childjvms.driver.HolderStateMachine.Reply;
import io.cusinart.childjvms.driver.HolderStateMachine.Stored;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Workers that hold one program, in simulated time. A process runs until its lease expires, even if
 * its worker is dead or paused. Each start is checked against the guarantees.
 */
final class SimulatedHolders {

  static final long LEASE_MILLIS = 20_000;

  private record Event(long millis, long order, Runnable action) {}

  /** A process, and the time until which its lease lets it run. */
  static final class Attempt {
    final ProgramStatus status;
    long deadlineMillis;

    Attempt(ProgramStatus status) {
      this.status = status;
    }
  }

  final List<Worker> workers;
  final List<Attempt> attempts = new ArrayList<>();

  /** The links that deliver nothing, each as the sender's and the receiver's name. */
  final Set<List<String>> cut = new HashSet<>();

  /** The share of messages that are lost, and the same share is delayed by up to 15 s. */
  double loss;

  int moves;

  /** The first end that any holder has shown to users. */
  @Nullable ProgramStatus reportedEnd;

  private final Random random;
  private final int restarts;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::millis).thenComparingLong(Event::order));
  private long nowMillis;
  private long order;

  /** Starts the first attempt on the first worker, with the next two as holders. */
  SimulatedHolders(Random random, int size, int restarts) {
    this.random = random;
    this.restarts = restarts;
    this.workers = IntStream.range(0, size).mapToObj(i -> new Worker("w" + i)).toList();
    ProgramStatus status =
        ProgramStatus.started(ProgramName.parse("App-1@w0"), "me", 0).withRestarts(restarts);
    Worker first = workers.getFirst();
    first.disk = new Stored(HolderRecord.first(status, List.of("w0", "w1", "w2"), LEASE_MILLIS), 1);
    first.boot();
    requireNonNull(first.machine).leadFirstTerm();
    first.start(status);
    workers.forEach(each -> after(random.nextInt(1_000), each::tick));
    run(2_000);
  }

  void after(long millis, Runnable action) {
    events.add(new Event(nowMillis + millis, order++, action));
  }

  void run(long millis) {
    long endMillis = nowMillis + millis;
    while (requireNonNull(events.peek()).millis() <= endMillis) {
      Event next = events.remove();
      nowMillis = next.millis();
      next.action().run();
      assertThat(running().size() <= 1).as("at most one attempt runs").isTrue();
    }
    nowMillis = endMillis;
  }

  List<Attempt> running() {
    return attempts.stream().filter(each -> nowMillis < each.deadlineMillis).toList();
  }

  Worker worker(String name) {
    return workers.get(Integer.parseInt(name.substring(1)));
  }

  /** Returns the worker of the last attempt. */
  Worker host() {
    return worker(attempts.getLast().status.worker());
  }

  void isolate(Worker worker) {
    for (Worker other : workers) {
      cut.add(List.of(worker.name, other.name));
      cut.add(List.of(other.name, worker.name));
    }
  }

  private void transmit(Worker from, Worker to, Runnable delivery) {
    int incarnation = to.incarnation;
    if (!cut.contains(List.of(from.name, to.name)) && random.nextDouble() >= loss) {
      after(
          to.inboundDelayMillis + random.nextInt(random.nextDouble() < loss ? 15_000 : 20),
          () -> to.execute(incarnation, delivery));
    }
  }

  /** The part of a worker that {@link HolderService} and {@link HeldProgram} play. */
  final class Worker {
    final String name;
    boolean up = true;
    boolean leaving;
    boolean diskFull;
    long inboundDelayMillis;

    /** Clocks have unrelated origins, and rates that differ by up to a tenth. */
    private final long originMillis = random.nextInt();

    private final double rate = 0.95 + random.nextDouble() / 10;
    private int incarnation;
    private long pausedUntilMillis;
    private @Nullable Stored disk;
    private @Nullable HolderStateMachine machine;
    private @Nullable Attempt process;
    private @Nullable ProgramStatus outcome;

    Worker(String name) {
      this.name = name;
    }

    Optional<HolderStateMachine> machine() {
      return Optional.ofNullable(machine);
    }

    void kill() {
      up = false;
      incarnation++;
      machine = null;
      process = null;
    }

    /** Starts the worker with its disk, which also has the outcome of its last attempt. */
    void boot() {
      if (machine == null && disk != null) {
        machine =
            new HolderStateMachine(
                name,
                disk,
                () -> originMillis + (long) (nowMillis * rate),
                () -> Instant.ofEpochMilli(nowMillis),
                this::write);
      }
      up = true;
    }

    private void write(Stored state) {
      if (diskFull) {
        throw new UncheckedIOException(new IOException("full"));
      }
      disk = state;
    }

    void pause(long millis) {
      pausedUntilMillis = nowMillis + millis;
    }

    void cancel() {
      execute(incarnation, () -> machine().ifPresent(each -> each.cancel("me")));
    }

    void exit(int status) {
      if (process != null && nowMillis < process.deadlineMillis) {
        end(process.status.exited(status, nowMillis));
      }
    }

    private void end(ProgramStatus last) {
      requireNonNull(process).deadlineMillis = 0;
      process = null;
      outcome = last;
    }

    private void execute(int addressed, Runnable action) {
      if (nowMillis < pausedUntilMillis) {
        after(pausedUntilMillis - nowMillis + random.nextInt(50), () -> execute(addressed, action));
      } else if (up && addressed == incarnation) {
        try {
          action.run();
        } catch (UncheckedIOException _) {
          // The shell logs this, and continues with the next event.
        }
        enforceLease();
        machine()
            .map(HolderStateMachine::status)
            .filter(ProgramStatus::hasEnded)
            .ifPresent(this::report);
      }
    }

    private void report(ProgramStatus end) {
      reportedEnd = reportedEnd == null ? end : reportedEnd;
      assertThat(end).as("all holders report the same end").isEqualTo(reportedEnd);
      assertThat(running()).as("attempts after the reported end").isEmpty();
    }

    private void enforceLease() {
      if (process != null) {
        long remaining = requireNonNull(machine).remainingLeaseMillis().orElse(0);
        if (remaining > 0 && nowMillis < process.deadlineMillis) {
          process.deadlineMillis = nowMillis + (long) (remaining / rate);
        } else {
          end(process.status.interrupted(ProgramStatus.CUT_OFF, nowMillis));
        }
      }
    }

    private void tick() {
      after(1_000, this::tick);
      if (nowMillis >= pausedUntilMillis) {
        execute(incarnation, () -> machine().ifPresent(this::synchronize));
        execute(
            incarnation, () -> machine().ifPresent(own -> own.tick(!leaving).forEach(this::send)));
      }
    }

    private void synchronize(HolderStateMachine own) {
      enforceLease();
      if (process != null && own.record().isCancelled()) {
        end(process.status.cancelled(143, "me", nowMillis));
      } else if (process != null && leaving) {
        moves++;
        end(process.status.moved(nowMillis));
      }
      Optional.ofNullable(outcome).ifPresent(own::onExit);
      own.takeStart().ifPresent(this::start);
      List<Worker> spares =
          workers.stream()
              .filter(each -> each.up && !each.leaving)
              .filter(each -> !own.record().holders().contains(each.name))
              .toList();
      if (!spares.isEmpty()) {
        own.offerSpare(spares.get(random.nextInt(spares.size())).name);
      }
    }

    private void start(ProgramStatus status) {
      assertThat(running()).as("attempts at a start").isEmpty();
      assertThat(reportedEnd).as("the reported end at a start").isNull();
      assertThat(attempts).allMatch(each -> each.status.attemptNumber() < status.attemptNumber());
      assertThat(attempts.size()).as("earlier attempts").isLessThanOrEqualTo(restarts + moves);
      process = new Attempt(status);
      process.deadlineMillis = Long.MAX_VALUE;
      attempts.add(process);
      enforceLease();
    }

    private Reply answer(HolderStateMachine own, Outgoing sent) {
      try {
        return own.onCall(sent.call(), !leaving);
      } catch (UncheckedIOException _) {
        return own.refusal();
      }
    }

    private void send(Outgoing sent) {
      int caller = incarnation;
      Worker to = worker(sent.to());
      transmit(
          this,
          to,
          () -> {
            if (to.disk == null && sent.call().renewal()) {
              to.write(new Stored(sent.call().record(), sent.call().record().term()));
              to.boot();
            }
            if (to.machine != null) {
              Reply reply = to.answer(to.machine, sent);
              transmit(
                  to,
                  this,
                  () ->
                      machine()
                          .filter(_ -> caller == incarnation)
                          .ifPresent(own -> own.onReply(sent, reply)));
            }
          });
    }
  }
}
