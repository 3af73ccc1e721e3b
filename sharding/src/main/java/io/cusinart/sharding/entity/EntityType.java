package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The entities of one type. Thread-safe; never blocks.
 *
 * <p>In-memory entities support only {@link #ask(String, Object)}; the other methods fail with
 * {@link RuntimeFailure.Invalid}.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies
 */
@FunctionalInterface
public interface EntityType<C, R> {

  /**
   * Sends a command to an entity and returns its reply. The stage fails with {@link
   * RuntimeFailure.Unavailable} if the command certainly had no effect, and with {@link
   * RuntimeFailure.Indeterminate} if it may have had. An exception of the entity's own code is
   * passed on, from an in-memory entity as {@link RuntimeFailure.ComputationFailed}; the entity
   * stays as it was. The commands of one node to one entity keep their order, unless one ends as
   * indeterminate. The caller may modify the command as soon as this method returns.
   */
  CompletableFuture<R> ask(String id, C command);

  /**
   * Sends a command that takes effect at most once for its key, so that any node can repeat it
   * after {@link RuntimeFailure.Indeterminate}. For {@link EntitySettings#keyRetention}, every
   * command to this entity with the same key gets the first reply. Failures are not remembered, and
   * a {@link Query} ignores its key.
   *
   * @param idempotencyKey 1 to 256 characters that identify the command, such as a payment's number
   */
  default CompletableFuture<R> ask(String id, C command, String idempotencyKey) {
    return unsupported("an idempotency key");
  }

  /**
   * Deletes an entity, even an unreadable one, and returns true if it existed. Ordered like a
   * command.
   */
  default CompletableFuture<Boolean> delete(String id) {
    return unsupported("delete");
  }

  /** Returns true if an entity has saved a state and has not been deleted since. */
  default CompletableFuture<Boolean> exists(String id) {
    return unsupported("exists");
  }

  /**
   * Returns the number of existing entities. Includes all commands that completed before the call.
   */
  default CompletableFuture<Long> count() {
    return unsupported("count");
  }

  /**
   * Returns ids of existing entities in ascending order. A page with fewer ids than the limit is
   * the last.
   *
   * @param after the last id of the previous page; null for the first page
   * @param limit maximum number of ids, 1 to 10,000
   */
  default CompletableFuture<List<String>> list(@Nullable String after, int limit) {
    return unsupported("list");
  }

  /**
   * Returns the entities that are {@link Due} now, ordered by time and id, with one query to each
   * shard. A page with fewer entities than the limit is the last.
   *
   * @param after the last entity of the previous page; null for the first page
   * @param limit maximum number of entities, 1 to 10,000
   */
  default CompletableFuture<List<DueEntity>> due(@Nullable DueEntity after, int limit) {
    return unsupported("due");
  }

  /**
   * Runs a task for each entity that is or becomes {@link Due}, on virtual threads of this process,
   * until the registration or the node is closed. Closing interrupts the running tasks, and does
   * not wait for them.
   *
   * <p>All callers for one type share the work. An entity has one task at a time, except after a
   * timeout, a lost connection or the failure of its shard's leader. A task that throws, leaves its
   * entity unchanged, or is interrupted after one minute is reported, and retried with a backoff.
   *
   * <p>The number of concurrent tasks grows until more of them finish no more per second. If they
   * share a pool of connections or a slow server, prefer {@link #runWhenDue(int, DueTask)}.
   *
   * <p>On a simulated cluster, a task must not block.
   *
   * @throws RuntimeFailure.Invalid if the entities are in memory, their state cannot be {@code
   *     Due}, or a task with shipped code has declared them
   */
  default Registration runWhenDue(DueTask task) {
    return runWhenDue(Duration.ofMinutes(1), task);
  }

  /**
   * Runs a task for each due entity, like {@link #runWhenDue(DueTask)}.
   *
   * @param timeout positive time after which a task is interrupted
   */
  default Registration runWhenDue(Duration timeout, DueTask task) {
    throw needsStored("runWhenDue");
  }

  /**
   * Runs a task for each due entity, like {@link #runWhenDue(DueTask)}, but only a given number at
   * a time. The other entities wait in the store, where they cannot time out.
   *
   * @param concurrency the positive number of tasks that this call may run at once, such as the
   *     size of a pool of connections. A task counts until it returns, even after its timeout
   */
  default Registration runWhenDue(int concurrency, DueTask task) {
    return runWhenDue(concurrency, Duration.ofMinutes(1), task);
  }

  /**
   * Runs a given number of tasks at a time, like {@link #runWhenDue(int, DueTask)}.
   *
   * @param timeout positive time after which a task is interrupted
   */
  default Registration runWhenDue(int concurrency, Duration timeout, DueTask task) {
    throw needsStored("runWhenDue");
  }

  private static <T> CompletableFuture<T> unsupported(String operation) {
    return CompletableFuture.failedFuture(needsStored(operation));
  }

  private static RuntimeFailure needsStored(String operation) {
    return new RuntimeFailure.Invalid(
        operation + " needs stored entities; declare the type with Entities.stored");
  }
}
