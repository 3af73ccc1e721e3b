package io.cusinart.core.internal.handles;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.api.actors.NamedActor;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The handle of a named actor. It leaves the delivery of calls to a {@link Link} of the node that
 * has created or decoded it. Thread-safe.
 *
 * @param <T> type of the object
 */
public final class NamedHandle<T> implements NamedActor<T> {

  /** The restarts in the address of a named actor, which has a successor however it ends. */
  public static final int ENDLESS_RESTARTS = Integer.MAX_VALUE;

  /**
   * The request of a program. Immutable by convention.
   *
   * @param type the simple name of the expected class or interface
   * @param factory empty if the program only looks for the actor
   * @param rebuilds whether the program accepts a new object in place of the old one
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Definition(
      String name,
      String type,
      byte[] factory,
      Target target,
      Duration timeout,
      long memoryBytes,
      boolean rebuilds) {}

  /**
   * One object of a name. Immutable.
   *
   * @param label its class and name, for messages
   * @param program the one whose build the object has
   * @param lineage equal to that of its predecessor only if it has all of that one's state
   */
  public record Instance(
      UUID id,
      PeerId worker,
      String label,
      ActorAddress.Program program,
      long lineage,
      boolean checkpointed) {

    /** Tests if a handle of this object may go on with another object of its name. */
    public boolean isContinuedBy(Instance next, Definition request) {
      return next.lineage == lineage || (request.rebuilds && !checkpointed && !next.checkpointed);
    }
  }

  /**
   * The encoded form of a handle. Immutable.
   *
   * @param user the program for which the worker keeps the object
   * @param lineage differs from that of the instance if the handle has lost calls
   */
  public record State(Definition definition, Instance instance, long user, long lineage) {}

  /**
   * The purpose of a call. {@code TELL} is any call for which its sender does not wait. {@code
   * FLUSH} saves only if the object has unsaved calls.
   */
  public enum Kind {
    CALL,
    TELL,
    READ,
    SAVE,
    FLUSH
  }

  /** The result of a call that has not run. */
  public record Refusal(String reason, boolean temporary) {}

  /** The way from one node to the objects that share one history of a name. Thread-safe. */
  public interface Link {
    /** Returns the handle that delivers calls, after {@link #requireIntact}. May block. */
    SpawnedHandle<Object> actor();

    /** Throws {@code Indeterminate} if calls are known to be lost, and from then on always. */
    void requireIntact();

    /** Closes the object, and leaves the link open for its other handles. Blocks. */
    void stop();

    /** Copies a call, and returns it in the form that a named object takes. */
    Call<Object, @Nullable Object> wrap(Kind kind, @Nullable Object call);

    /** Like {@link #wrap}, for a tell. */
    Action<Object> wrapTell(Object action);

    /** Returns the number of replacements that this link has seen. */
    int generation();

    /** Returns the encoded form of its handles. */
    State state();

    /** Tests if the node's engine is open. */
    boolean isOpen();
  }

  private final State initial;
  private final Function<State, Link> links;
  private final CompletableFuture<String> closed = new CompletableFuture<>();
  private volatile @Nullable Link link;

  /** Creates a handle that asks for its link when it is first used. */
  public NamedHandle(State initial, Function<State, Link> links) {
    this.initial = initial;
    this.links = links;
  }

  private synchronized Link link() {
    Link known = link == null ? links.apply(initial) : link;
    link = known;
    return known;
  }

  /** Returns the encoded form. */
  public State state() {
    Link known = link;
    return known == null ? initial : known.state();
  }

  private SpawnedHandle<Object> actor() {
    if (closed.isDone()) {
      throw new RuntimeFailure.Invalid(closed.resultNow() + "; ask for the name again");
    }
    return link().actor();
  }

  // The caller's compiler has checked the type of the result, and whether it may be null.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals", "NullAway"})
  private static <R extends @Nullable Object> R resultOf(@Nullable Object reply) {
    if (reply instanceof Refusal(String reason, boolean temporary)) {
      throw temporary
          ? new RuntimeFailure.Unavailable(reason, Duration.ZERO)
          : new RuntimeFailure.Invalid(reason);
    }
    return (R) reply;
  }

  @Override
  public <R extends @Nullable Object> R call(Call<? super T, R> call) {
    var wrapped = link().wrap(Kind.CALL, requireNonNull(call, "call"));
    return resultOf(actor().call(wrapped));
  }

  @Override
  public void run(Action<? super T> action) {
    var wrapped = link().wrap(Kind.CALL, requireNonNull(action, "action"));
    var _ = resultOf(actor().call(wrapped));
  }

  @Override
  public <R extends @Nullable Object> CompletionStage<R> ask(Call<? super T, R> call) {
    var wrapped = link().wrap(Kind.TELL, requireNonNull(call, "call"));
    return actor().ask(wrapped).thenApply(NamedHandle::resultOf);
  }

  @Override
  public void tell(Action<? super T> action) {
    actor().tell(link().wrapTell(requireNonNull(action, "action")));
  }

  @Override
  public <R extends @Nullable Object> CompletableFuture<R> read(Call<? super T, R> call) {
    return read(call, initial.definition().timeout());
  }

  @Override
  public <R extends @Nullable Object> CompletableFuture<R> read(
      Call<? super T, R> call, Duration timeout) {
    var wrapped = link().wrap(Kind.READ, requireNonNull(call, "call"));
    CompletableFuture<@Nullable Object> reply = actor().read(wrapped, timeout);
    CompletableFuture<R> result = reply.thenApply(NamedHandle::resultOf);
    var _ = result.whenComplete((_, _) -> reply.cancel(true));
    return result;
  }

  @Override
  public int generation() {
    return link().generation();
  }

  @Override
  public <I> I as(Class<I> type) {
    return MethodCall.proxyOf(this, type);
  }

  @Override
  public void checkpoint() {
    if (!state().instance().checkpointed()) {
      throw new RuntimeFailure.Invalid(
          "the actor [%s] has no checkpoints; let its class implement Checkpointed"
              .formatted(name()));
    }
    save(Kind.SAVE);
  }

  /** An earlier call may be dropped while this one is queued. */
  private void save(Kind kind) {
    Object reply = actor().call(link().wrap(kind, null));
    link().requireIntact();
    var _ = resultOf(reply);
  }

  @Override
  public void close() {
    finish(false);
  }

  @Override
  public void stop() {
    finish(true);
  }

  private void finish(boolean stop) {
    try {
      if (!closed.isDone() && link().isOpen()) {
        try (Registration _ = stop ? link()::stop : null) {
          save(Kind.FLUSH);
        }
      }
    } finally {
      closed.complete("this handle of the actor [%s] was closed".formatted(name()));
    }
  }

  @Override
  public String name() {
    return initial.definition().name();
  }

  @Override
  public NodeId node() {
    return state().instance().worker().id();
  }

  @Override
  public CompletionStage<String> ended() {
    return closed.minimalCompletionStage();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NamedHandle<?> handle && name().equals(handle.name());
  }

  @Override
  public int hashCode() {
    return name().hashCode();
  }

  @Override
  public String toString() {
    return "NamedActor[%s on %s]".formatted(name(), node());
  }
}
