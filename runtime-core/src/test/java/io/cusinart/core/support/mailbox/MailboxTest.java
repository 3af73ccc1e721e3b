package io.cusinart.core.support.mailbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class MailboxTest {

  private final Queue<Runnable> ready = new ArrayDeque<>();
  private final List<Runnable> timers = new ArrayList<>();
  private final List<String> events = new ArrayList<>();

  /** Its timers expire even if they were cancelled, as they can in a race. */
  private final Dispatcher manual =
      new Dispatcher() {
        @Override
        public void execute(Runnable action) {
          ready.add(action);
        }

        @Override
        public Registration schedule(Duration delay, Runnable action) {
          timers.add(action);
          return () -> {};
        }
      };

  private final Mailbox<Runnable> mailbox = start(manual, events::add);

  private static Mailbox<Runnable> start(Dispatcher dispatcher, Consumer<String> lifecycle) {
    return Mailbox.start(
        "test",
        dispatcher,
        _ -> {
          lifecycle.accept("start");
          return new Mailbox.Receiver<>() {
            @Override
            public void onMessage(Runnable message) {
              message.run();
            }

            @Override
            public void onStop(boolean restarting) {
              lifecycle.accept(restarting ? "restart" : "stop");
            }
          };
        });
  }

  private Runnable event(String name) {
    return () -> events.add(name);
  }

  private void runReady() {
    while (!ready.isEmpty()) {
      ready.remove().run();
    }
  }

  private void expireTimers() {
    runReady();
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
  }

  @Test
  void deliveredMessageRunsOnTheCallerButOvertakesNoOther() {
    mailbox.deliver(event("a"));
    assertThat(events).containsExactly("start", "a");

    mailbox.tell(event("b"));
    mailbox.deliver(event("c"));
    assertThat(ready).hasSize(1);
    runReady();
    assertThat(events).containsExactly("start", "a", "b", "c");
  }

  @Test
  void cancelledOrReplacedTimerSendsNothingAndPeriodicTimerRepeats() {
    mailbox.tell(() -> {
      mailbox.startSingleTimer(1, event("cancelled"), Duration.ZERO);
      mailbox.cancelTimer(1);
      mailbox.startSingleTimer(2, event("replaced"), Duration.ZERO);
      mailbox.startSingleTimer(2, event("once"), Duration.ZERO);
      mailbox.startPeriodicTimer(event("tick"), Duration.ZERO);
    });

    expireTimers();
    expireTimers();

    assertThat(events).containsExactly("start", "once", "tick", "tick");
  }

  @Test
  void failedComponentIsReplacedWithoutItsTimersAndReceivesTheLaterMessages() {
    mailbox.tell(() -> {
      mailbox.startPeriodicTimer(event("tick"), Duration.ZERO);
      throw new AssertionError("thrown by the test");
    });
    mailbox.tell(event("later"));

    expireTimers();

    assertThat(events).containsExactly("start", "restart", "start", "later");
  }

  @Test
  void stoppedComponentIsStoppedOnceAndReceivesNothing() {
    mailbox.tell(event("queued"));
    mailbox.stop();
    mailbox.stop();
    mailbox.tell(event("late"));
    runReady();

    assertThat(events).containsExactly("start", "stop");
  }

  @Test
  void messagesOfManyThreadsAreAllHandledOneAtATime() throws InterruptedException {
    int count = 20_000;
    var handled = new ArrayList<Integer>();
    var done = new CountDownLatch(count);
    try (var threads = new ThreadPoolDispatcher("test", _ -> {})) {
      Mailbox<Runnable> shared = start(threads, _ -> {});
      IntStream.range(0, count)
          .parallel()
          .forEach(i ->
              shared.tell(() -> {
                handled.add(i);
                done.countDown();
              }));
      done.await();
    }

    assertThat(handled).hasSize(count).doesNotHaveDuplicates();
  }

  @Test
  void fatalErrorIsPassedToTheOwnerOfTheThreads() {
    var reported = new CompletableFuture<Error>();
    var error = new OutOfMemoryError("thrown by the test");
    try (var threads = new ThreadPoolDispatcher("test", reported::complete)) {
      start(threads, _ -> {})
          .tell(() -> {
            throw error;
          });

      assertThat(reported.join()).isSameAs(error);
    }
  }
}
