package io.cusinart.core.node;

import io.cusinart.core.health.HealthMonitor;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.serialization.LocalMessage;
import io.cusinart.core.support.mailbox.Mailbox;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The actor that connects a member's {@link HealthMonitor} to Artery. It passes the checks of other
 * nodes and their answers to the monitor, and stops the monitor when it stops itself.
 */
final class HealthResponder {

  /** Names the monitor. Messages that arrive earlier are stashed. */
  record Attach(Mailbox<HealthMonitor.Command> monitor) implements LocalMessage {}

  private static final int MAX_STASHED = 1_000;

  private HealthResponder() {}

  static Behavior<Object> create() {
    return Behaviors.withStash(
        MAX_STASHED,
        stash ->
            Behaviors.receiveMessage(message -> {
              if (message instanceof Attach(var monitor)) {
                return stash.unstashAll(attached(monitor));
              }
              if (!stash.isFull()) {
                stash.stash(message);
              }
              return Behaviors.same();
            }));
  }

  private static Behavior<Object> attached(Mailbox<HealthMonitor.Command> monitor) {
    return Behaviors.receive(Object.class)
        .onMessage(
            HealthMonitor.AskLoad.class,
            ask -> {
              var _ = HealthMonitor.answerCall(monitor).thenAccept(ask.replyTo()::tell);
              return Behaviors.same();
            })
        .onMessage(
            LoadReport.class,
            report -> {
              HealthMonitor.receiveAnswer(monitor, report);
              return Behaviors.same();
            })
        .onSignal(
            PostStop.class,
            _ -> {
              monitor.stop();
              return Behaviors.same();
            })
        .build();
  }
}
