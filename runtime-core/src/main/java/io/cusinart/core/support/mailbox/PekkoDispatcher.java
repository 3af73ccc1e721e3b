package io.cusinart.core.support.mailbox;

import io.cusinart.core.services.Registration;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;

/** Runs the mailboxes of a member on the threads and timers of its actors. Thread-safe. */
public record PekkoDispatcher(ActorSystem<?> system) implements Dispatcher {

  @Override
  public void execute(Runnable action) {
    system.executionContext().execute(action);
  }

  @Override
  public Registration schedule(Duration delay, Runnable action) {
    return system.scheduler().scheduleOnce(delay, action, system.executionContext())::cancel;
  }
}
