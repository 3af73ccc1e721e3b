package io.cusinart.files.internal.objects;

import io.cusinart.api.Stages;
import io.cusinart.api.TaskId;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.transport.security.RateLimitedLog;
import io.cusinart.files.internal.text.InputWarning;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Sends the warnings of tasks to their programs, each of which logs a topic once. The output of
 * tasks cannot do that: it repeats a line for each task, and embedded workers have none.
 * Thread-safe.
 */
final class ProgramWarnings implements AutoCloseable {

  /** The reply to a warning. */
  record Logged() {}

  private record Topic(long program, String name) {}

  private static final PeerProtocol<InputWarning, Logged> PROTOCOL =
      PeerProtocol.of(
          "files-warnings", RecordCodec.of(InputWarning.class), RecordCodec.of(Logged.class));

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final long OWN_PROGRAM = 0;
  private static final int MAX_TOPICS = 1_000;
  private static final int WARNINGS_BEFORE_RATE_LIMIT = 20;

  private final KernelServices node;
  private final SequencedSet<Topic> recent = new LinkedHashSet<>();
  private final AtomicLong logged = new AtomicLong();
  private final RateLimitedLog limitedLog =
      new RateLimitedLog(LoggerFactory.getLogger(InputWarning.class));
  private final PeerClient<InputWarning, Logged> programs;

  ProgramWarnings(KernelServices node) {
    this.node = node;
    this.programs =
        node.peers()
            .register(
                PROTOCOL,
                PeerHandler.blocking((_, warning) -> {
                  logOnce(warning);
                  return new Logged();
                }));
  }

  /** Returns the receiver for the program of the calling thread. */
  Consumer<InputWarning> ofCaller() {
    CallingBody body = BodyThreads.caller();
    Origin origin = body == null ? Origin.NONE : body.originOfChildren();
    TaskId task = origin.parent();
    return task == null ? this::logOnce : warning -> sendOnce(origin.programOf(task), warning);
  }

  /** Waits for the reply, so that the program cannot end before it has the warning. */
  private void sendOnce(long program, InputWarning warning) {
    var members = node.membership().now();
    if (program == members.self().incarnation()) {
      logOnce(warning);
    } else if (addTopic(program, warning)) {
      boolean delivered =
          members
              .member(program)
              .map(peer -> programs.call(peer, warning, TIMEOUT))
              .map(reply -> Stages.join(reply.handle((_, failure) -> failure == null)))
              .orElse(false);
      if (!delivered) {
        // The program may still get this line as the output of its task.
        log(warning);
      }
    }
  }

  private void logOnce(InputWarning warning) {
    if (addTopic(OWN_PROGRAM, warning)) {
      log(warning);
    }
  }

  private void log(InputWarning warning) {
    if (logged.incrementAndGet() <= WARNINGS_BEFORE_RATE_LIMIT) {
      warning.log();
    } else {
      limitedLog.add(warning.text());
    }
  }

  /** Returns whether the topic is new to the program. */
  private synchronized boolean addTopic(long program, InputWarning warning) {
    boolean added = recent.add(new Topic(program, warning.topic()));
    if (recent.size() > MAX_TOPICS) {
      recent.removeFirst();
    }
    return added;
  }

  @Override
  public void close() {
    programs.close();
  }
}
