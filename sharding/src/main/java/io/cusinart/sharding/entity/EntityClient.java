package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.execution.OpenWrites;
import io.cusinart.core.services.ObjectCodec;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.Scheduler;
import io.cusinart.sharding.internal.client.BatchCompleter;
import io.cusinart.sharding.internal.client.PendingWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The caller's side of a type of entities. It sends the commands to one entity in order, and
 * completes their stages on virtual threads, where callers may block. Thread-safe.
 */
final class EntityClient {

  static final int MAX_OPEN = 10_000;

  private static final Logger LOG = LoggerFactory.getLogger(EntityClient.class);

  private final String type;
  private final Scheduler scheduler;
  private final Duration timeout;

  /** Starts the service if necessary. Requests wait for that before their timeouts begin. */
  private final Supplier<CompletionStage<Void>> start;

  private final RequestQueues waiting;

  /** The open requests, with true for those that are commands. */
  @SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
  private final Map<CompletableFuture<?>, Boolean> open = new ConcurrentHashMap<>();

  /** The commands that were open when closing began. */
  private final Set<CompletableFuture<?>> closing = ConcurrentHashMap.newKeySet();

  private volatile boolean closed;

  EntityClient(
      String type, Scheduler scheduler, Duration timeout, Supplier<CompletionStage<Void>> start) {
    this.type = type;
    this.scheduler = scheduler;
    this.timeout = timeout;
    this.start = start;
    this.waiting = new RequestQueues(scheduler::execute, MAX_OPEN);
  }

  /** Sends a command after the earlier ones to its entity. */
  <R> CompletableFuture<R> ask(String id, EntityRequest<R> request) {
    Objects.requireNonNull(id, "id");
    return failOnClose(true, () -> enqueue(id, request));
  }

  /** Sends a user's command, which is a {@linkplain #write write} unless it is a query. */
  <C, R> CompletableFuture<R> ask(String id, C command, EntityRequest<R> request) {
    return command instanceof Query ? ask(id, request) : write(() -> ask(id, request));
  }

  /** Makes a call that may change an entity. A task waits for room, and cannot ignore a failure. */
  <R> CompletableFuture<R> write(Supplier<CompletableFuture<R>> call) {
    OpenWrites ofTask = OpenWrites.ofCaller();
    if (ofTask == null) {
      return call.get();
    }
    OpenWrites.awaitRoom(waiting::isCrowded);
    return ofTask.watchFuture(call.get());
  }

  /** Starts a request that fails when this client is closed. */
  <R> CompletableFuture<R> track(Supplier<CompletionStage<R>> request) {
    return failOnClose(false, () -> start.get().thenCompose(_ -> request.get()));
  }

  private <R> CompletableFuture<R> failOnClose(
      boolean command, Supplier<CompletionStage<R>> request) {
    var result = new CompletableFuture<R>();
    // Added before the check, so that a concurrent close either finds the command or is seen here.
    open.put(result, command);
    if (closed) {
      complete(result, null, unavailable("the entities of this node are closed"));
    } else {
      var _ =
          CompletableFuture.completedStage(request)
              .thenCompose(Supplier::get)
              .whenCompleteAsync(
                  (reply, failure) -> complete(result, reply, failure), scheduler::execute);
    }
    return result.copy();
  }

  private <R> CompletionStage<R> enqueue(String id, EntityRequest<R> request) {
    CompletionStage<Void> started = start.get();
    var queued = new QueuedRequest<>(type, id, request, scheduler, timeout);
    CompletionStage<R> reply =
        waiting
            .offer(id, queued)
            .orElseThrow(() ->
                unavailable(
                    "%d commands to entities of [%s] are open; wait for replies"
                        .formatted(MAX_OPEN, type)));
    return started.thenRun(queued::startTimeout).thenCompose(_ -> reply);
  }

  @SuppressWarnings("CollectionUndefinedEquality") // A future equals itself alone.
  private <R> void complete(
      CompletableFuture<R> result, @Nullable R reply, @Nullable Throwable failure) {
    open.remove(result);
    if (failure == null) {
      result.complete(reply);
    } else {
      result.completeExceptionally(PeerClient.causeOf(failure));
    }
  }

  /**
   * Waits a few seconds for the commands that are open now. Blocks, also on an interrupted thread.
   * Further commands are accepted, because a worker serves until its shards are handed over.
   */
  static void awaitCommands(Collection<EntityClient> clients) {
    var commands = new ArrayList<CompletableFuture<?>>();
    for (EntityClient each : clients) {
      each.markCommandsAsClosing();
      commands.addAll(each.closing);
    }
    var _ =
        CompletableFuture.allOf(commands.toArray(CompletableFuture<?>[]::new))
            .handle((_, _) -> true)
            .completeOnTimeout(
                false, PendingWrites.NODE_CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
            .join();
  }

  private void markCommandsAsClosing() {
    open.forEach((request, command) -> {
      if (command) {
        closing.add(request);
      }
    });
  }

  private void logUnfinishedCommands() {
    markCommandsAsClosing();
    long unfinished = closing.stream().filter(EntityClient::isUnfinished).count();
    closing.clear();
    if (unfinished > 0) {
      LOG.warn(
          "[{}] commands to the entities [{}] have failed while the client closed, and may be lost; wait for their replies first",
          unfinished,
          type);
    }
  }

  /** An exception of the entity's own code is a reply. */
  private static boolean isUnfinished(CompletableFuture<?> command) {
    return switch (command.state()) {
      case RUNNING -> true;
      case FAILED ->
          command.exceptionNow() instanceof RuntimeFailure.Unavailable
              || command.exceptionNow() instanceof RuntimeFailure.Indeterminate;
      case SUCCESS, CANCELLED -> false;
    };
  }

  /** Fails the open commands, whose timers end with the node, and refuses further ones. */
  void close() {
    closed = true;
    waiting.close();
    logUnfinishedCommands();
    var failure =
        new RuntimeFailure.Indeterminate("the entities of this node were closed before the reply");
    List<CompletableFuture<?>> requests = List.copyOf(open.keySet());
    new BatchCompleter().complete(requests.size(), i -> complete(requests.get(i), null, failure));
  }

  /** Decodes the reply to a command that was carried out. */
  // The nodes that declare a type must agree on the type of its replies, which may be null.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals", "NullAway"})
  static <R> R decodeReply(ObjectCodec objects, byte[] reply) {
    try {
      return (R) objects.decode(reply);
    } catch (RuntimeFailure.Invalid unreadable) {
      throw new RuntimeFailure.Indeterminate(
          "the command was carried out, but its reply cannot be read here: "
              + unreadable.getMessage());
    }
  }

  static RuntimeFailure unavailable(String text) {
    return new RuntimeFailure.Unavailable(text, Duration.ofSeconds(1));
  }
}
