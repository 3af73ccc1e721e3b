package io.cusinart.core.support.mailbox;

import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The threads and timers of {@link Mailbox mailboxes}. They are platform threads, so that busy
 * virtual threads of a program cannot delay them. Thread-safe.
 */
public interface Dispatcher extends Executor {

  /** Runs an action once after a delay, unless the registration is closed first. */
  Registration schedule(Duration delay, Runnable action);
}
