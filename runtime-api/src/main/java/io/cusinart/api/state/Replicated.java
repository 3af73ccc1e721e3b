package io.cusinart.api.state;

import io.cusinart.api.RuntimeFailure;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.UnaryOperator;

/**
 * A handle for a named value that every node holds. Handles have no state of their own: two handles
 * for the same name are interchangeable. Thread-safe; no method blocks.
 *
 * <p><b>Failures.</b> A stage that fails with {@link RuntimeFailure.Unavailable} has changed
 * nothing: too few nodes were available. With {@link RuntimeFailure.Indeterminate}, the change was
 * made on this node and will reach the others, but it is unknown how many have it now: read the
 * value, and do not repeat an {@code increment}. With {@link RuntimeFailure.Invalid}, nothing was
 * changed, and repeating the call will not help: for example, the value is too large or its class
 * is not allowed. The message says what to do.
 *
 * @param <V> the type of the value as read, which is a copy of what is stored
 */
public interface Replicated<V> {

  /** Returns the name of the value. */
  String name();

  /** Returns a handle for the same value whose calls have this consistency. */
  Replicated<V> at(Consistency consistency);

  /** Returns the current value, as known to the nodes that the consistency requires. */
  CompletionStage<V> get();

  /**
   * Replaces the value by the result of a function. Only the difference is written, so that it
   * merges with concurrent changes. Other nodes may see a change to several elements of a large set
   * or map in steps.
   *
   * <p>The function may change the objects in its argument in place. Stored record components that
   * this build does not know are kept; if those of a newer build cannot be kept, the stage fails
   * with {@link RuntimeFailure.Invalid}.
   *
   * <p>On a worker, this method does not ask other nodes first. To act on the value that a
   * consistency above {@code local} has seen, call it after {@link #get}, or use {@link #blocking}.
   *
   * @param change receives the value as known to this node. Called once, on the caller's thread,
   *     before this method returns; other changes of this node to the same data wait for it. If it
   *     throws, the exception reaches the caller and nothing is changed. On a client, and while the
   *     node starts, it is called later and on another thread, and its exception fails the stage
   * @return completes with the result of the function
   */
  CompletionStage<V> update(UnaryOperator<V> change);

  /**
   * Returns a publisher of the current value and of each later one, whichever node has made the
   * change. A slow subscriber may miss intermediate values but never the latest. The publisher
   * completes when the node ends.
   */
  Flow.Publisher<V> changes();

  /**
   * Deletes the value that {@link #get} would return, and its name. Concurrent changes of other
   * nodes survive; deleted content never returns. A name that was only emptied keeps its kind and
   * durability.
   */
  CompletionStage<Void> delete();

  /** Returns a view of this handle whose calls wait for their result. */
  default BlockingHandle<V> blocking() {
    return new BlockingHandle<>(this);
  }
}
