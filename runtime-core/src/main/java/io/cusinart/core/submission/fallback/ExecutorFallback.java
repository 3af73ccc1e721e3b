package io.cusinart.core.submission.fallback;

import io.cusinart.core.protocol.Reply;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reaches executors without a channel. Thread-safe and non-blocking. */
public interface ExecutorFallback {

  /** Receives the events of a fallback, on a thread of the dispatcher. */
  interface Listener {

    /** Called with a reply that did not arrive on a channel. */
    void onReply(Reply reply);

    /** Called with the answer to {@link ExecutorRef#requestOffer}. */
    void onOffer(ChannelOffer offer);

    /** Called with all registered executors, by incarnation, whenever they change. */
    void onListed(Map<Long, ExecutorRef> executors);

    /** Called when a watched executor has stopped. */
    void onTerminated(long incarnation, ExecutorRef executor);

    /** Called when this node's membership has ended. */
    void onStopped();
  }

  /** Sets the listener, which is then told the registered executors. */
  void setListener(Listener listener);

  /** Returns the executor of a worker that has a profile; empty if it cannot be addressed. */
  Optional<ExecutorRef> find(long incarnation);

  /** Returns the address to which a worker sends replies while its channel is closed. */
  String replyAddress();

  /** Returns the host for an offer, in the form that {@link #reportRefused} needs. */
  CompletionStage<String> lookUp(String host);

  /** Reports that no process listens at the address of an offer. */
  void reportRefused(ChannelOffer offer);
}
