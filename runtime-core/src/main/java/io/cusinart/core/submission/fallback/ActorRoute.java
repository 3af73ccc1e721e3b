package io.cusinart.core.submission.fallback;

import io.cusinart.core.execution.TaskExecutor;
import io.cusinart.core.protocol.ActorMessageLimit;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.submission.ExecutorRoute;
import io.cusinart.core.transport.resumption.ChannelLink;
import java.util.Locale;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A route through the executor's actor, which is always available.
 *
 * @param replyTo the actor of the {@link ArteryFallback}
 */
record ActorRoute(ActorRef<TaskExecutor.Command> executor, ActorRef<Object> replyTo)
    implements ExecutorRef {

  @Override
  public ExecutorRoute routeOver(ChannelLink<Request, Reply> channel) {
    return new ChannelRoute(channel, this);
  }

  @Override
  public boolean isLocal() {
    return ActorMessageLimit.isLocal(executor);
  }

  @Override
  public void requestOffer() {
    executor.tell(new TaskExecutor.OpenChannel(replyTo, replyTo));
  }

  @Override
  public void watch() {
    replyTo.tell(new ArteryFallback.Watch(this));
  }

  @Override
  public void register() {
    replyTo.tell(new ArteryFallback.Register(this));
  }

  @Override
  public boolean accepts(int bytes) {
    return ActorMessageLimit.carries(bytes, executor);
  }

  @Override
  public String rejectionReason(int bytes) {
    return String.format(
        Locale.ROOT,
        "it accepts no task of %d bytes without a channel (at most %d); see"
            + " cusinart.transport.enabled",
        bytes,
        ActorMessageLimit.MOST_BYTES);
  }

  @Override
  public void send(Request request) {
    executor.tell(
        switch (request) {
          case Request.RunTask order -> new TaskExecutor.Run(order, replyTo);
          case Request.Cancel(AttemptKey key) -> new TaskExecutor.Cancel(key, replyTo);
          case Request.StatusQuery(var keys) -> new TaskExecutor.Inquire(keys, replyTo);
          case Request.Recall(AttemptKey key) -> new TaskExecutor.Recall(key, replyTo);
          case Request.Locate(AttemptKey key, boolean timedOut) ->
              new TaskExecutor.Locate(key, timedOut, replyTo);
          case Request.Backlog(AttemptKey key, long nanos) ->
              new TaskExecutor.Backlog(key, nanos, replyTo);
        });
  }
}
