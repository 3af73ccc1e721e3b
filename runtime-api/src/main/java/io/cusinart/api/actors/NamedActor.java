package io.cusinart.api.actors;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import java.util.concurrent.CompletionStage;

/**
 * A handle to the actor of a name, which all programs of a cluster share. Created by {@link
 * ExecutionEngine#named}. Thread-safe. It may be sent like any handle, and handles of one name are
 * equal.
 *
 * <p>The actor lives until it is {@linkplain #stop stopped}, or until all programs that have asked
 * for its name have ended. If its object is gone, the next call has the factory create another.
 *
 * <p><b>Lost state.</b> A handle means one history of the object. It and its copies go on with a
 * new object that has the whole state of the old one. Otherwise they throw {@link
 * RuntimeFailure.Indeterminate} from then on, and the program calls {@code named} again, which is
 * cheap enough for each request. A handle {@linkplain ActorOptions#withRestarts with restarts} goes
 * on with any new object, unless one of the two is {@link Checkpointed}.
 *
 * <p>An object that has been superseded takes no more calls.
 *
 * @param <T> type of the object
 */
public interface NamedActor<T> extends ActorHandle<T> {

  /** Returns the name. */
  String name();

  /**
   * Returns a proxy whose methods are {@linkplain #call calls} of this handle. Unlike lambdas, they
   * also reach an object that another build has created.
   *
   * <p>The proxy's calls run one at a time, unlike reads.
   *
   * @param type an interface of the object. Interfaces and the types of parameters are matched by
   *     their simple names
   */
  <I> I as(Class<I> type);

  /**
   * Saves the state of a {@link Checkpointed} object, after the earlier calls of this handle.
   * Blocks.
   *
   * @throws RuntimeFailure.Indeterminate if a call of this handle or of a copy may have been lost;
   *     repeat the calls since the last checkpoint with a new handle
   * @throws RuntimeFailure.Unavailable if the state cannot be saved now
   * @throws RuntimeFailure.Invalid if the object is not {@code Checkpointed}
   */
  void checkpoint();

  /**
   * Closes this handle and the object, even if others use it. The next call of another handle
   * creates a new object. A checkpoint stays. Blocks.
   */
  void stop();

  /** Returns a stage that completes when this handle is closed, because a name outlasts objects. */
  @Override
  CompletionStage<String> ended();

  /**
   * Waits for the calls of this handle, and makes a {@linkplain #checkpoint checkpoint} if the
   * object has unsaved calls. The actor lives on. Blocks.
   */
  @Override
  void close();
}
