package io.cusinart.core.shared.lineage;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskHandle;
import io.cusinart.api.TaskId;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.core.internal.blocks.PinnedPart;
import io.cusinart.core.internal.handles.InputGate;
import io.cusinart.core.internal.handles.InputMissingException;
import io.cusinart.core.internal.handles.ResultHandle;
import io.cusinart.core.internal.handles.ResultRef;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The state behind the handle that {@code submitShared} has returned, and behind its parts. The
 * result is released when this object becomes unreachable. Thread-safe.
 */
final class OwnedHandle implements ResultHandle.Source {

  private static final Cleaner CLEANER = Cleaner.create();

  /** The part of the state that the cleaner and the parent task refer to. */
  private static final class Resources {
    private final GraphAccess graph;
    private final TaskId id;

    // Guarded by this object.
    private final Map<ResultRef, PinnedPart> fetched = new HashMap<>();
    private final List<Registration> registrations = new ArrayList<>();
    private volatile boolean closed;

    Resources(GraphAccess graph, TaskId id) {
      this.graph = graph;
      this.id = id;
    }

    synchronized Optional<PinnedPart> find(ResultRef ref) {
      return Optional.ofNullable(fetched.get(ref)).filter(pin -> !pin.isDamaged());
    }

    /** Keeps a resource until the handle is closed. Returns false, and closes it, if it is. */
    boolean add(Registration resource) {
      synchronized (this) {
        if (!closed) {
          if (resource instanceof PinnedPart pin) {
            fetched.put(pin.location().ref(), pin);
          }
          return registrations.add(resource);
        }
      }
      resource.close();
      return false;
    }

    void close(boolean cancel) {
      List<Registration> open;
      synchronized (this) {
        closed = true;
        open = List.copyOf(registrations);
        registrations.clear();
        fetched.clear();
      }
      open.forEach(Registration::close);
      graph.update(locked -> locked.closeHandle(id, cancel));
    }
  }

  private final GraphAccess graph;
  private final BlockService blocks;
  private final Membership membership;
  private final UserObjectCodec codec;
  private final TaskHandle<Long> task;
  private final Resources resources;
  private final Cleaner.Cleanable cleanable;

  /** Creates an open handle, which closes with the attempt of the calling task, if there is one. */
  OwnedHandle(
      GraphAccess graph,
      BlockService blocks,
      Membership membership,
      UserObjectCodec codec,
      TaskHandle<Long> task) {
    this.graph = graph;
    this.blocks = blocks;
    this.membership = membership;
    this.codec = codec;
    this.task = task;
    var own = new Resources(graph, task.id());
    this.resources = own;
    this.cleanable = CLEANER.register(this, () -> own.close(false));
    CallingBody parent = BodyThreads.caller();
    if (parent != null) {
      own.add(parent.onEnd(() -> own.close(true)));
    }
  }

  boolean belongsTo(GraphAccess owner) {
    return graph.equals(owner);
  }

  @Override
  public Optional<TaskHandle<Long>> task() {
    return Optional.of(task);
  }

  @Override
  public boolean isClosed() {
    return resources.closed;
  }

  @Override
  public void close() {
    resources.close(true);
    cleanable.clean();
  }

  @Override
  public @Nullable Object read(ResultRef ref) {
    try {
      Object value = blocks.decode(resources.find(ref).orElseGet(() -> fetch(ref)), codec);
      return ref.part() == ResultRef.WHOLE
          ? value
          : keepingOpen((Iterable<?>) requireNonNull(value));
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  /** Returns elements that keep this handle reachable for as long as they are read. */
  private Iterable<@Nullable Object> keepingOpen(Iterable<?> elements) {
    return () ->
        new Iterator<@Nullable Object>() {
          private final Iterator<?> all = elements.iterator();

          @Override
          public boolean hasNext() {
            if (isClosed()) {
              throw ResultRef.closed(task.id());
            }
            return all.hasNext();
          }

          @Override
          public @Nullable Object next() {
            return all.next();
          }
        };
  }

  private PinnedPart fetch(ResultRef ref) {
    if (isClosed()) {
      throw ResultRef.closed(ref.result());
    }
    ResultUse use = graph.call(locked -> locked.use(List.of(ref)));
    try {
      for (int returns = 1; ; returns++) {
        awaitReady(ref, use);
        PeerId self = membership.now().self();
        try {
          PinnedPart pin = blocks.fetch(graph.call(locked -> locked.locate(use, self))).getFirst();
          if (!resources.add(pin)) {
            throw ResultRef.closed(ref.result());
          }
          return pin;
        } catch (InputMissingException missing) {
          RuntimeFailure lost = graph.call(locked -> locked.returned(use, self, missing.missing()));
          if (returns == InputGate.MAX_RETURNS) {
            throw lost;
          }
        }
      }
    } finally {
      graph.update(locked -> locked.close(use));
    }
  }

  private void awaitReady(ResultRef ref, ResultUse use) {
    while (true) {
      var changed = new CompletableFuture<Boolean>();
      switch (graph.call(
          locked -> locked.check(use, () -> changed.complete(true), new InputBytes()))) {
        case InputGate.Ready _ -> {
          int partCount = graph.call(locked -> locked.partCountOf(use));
          if (ref.part() == ResultRef.WHOLE && partCount > 0) {
            throw ref.mismatch(partCount);
          }
          return;
        }
        case InputGate.Waiting _ -> await(changed);
        // Thrown as a copy, with the stack trace of this thread.
        case InputGate.Failed(RuntimeFailure cause) ->
            Stages.join(CompletableFuture.failedStage(cause));
        case InputGate.Cancelled(Outcome.Cause by) ->
            throw new CancellationException(
                "task %s was cancelled by %s".formatted(ref.result(), by));
      }
    }
  }

  /** Waits, and lets other tasks run meanwhile if the caller is a task. */
  private static void await(CompletionStage<?> changed) {
    Optional<CallingBody> caller = Optional.ofNullable(BodyThreads.caller());
    caller.ifPresent(CallingBody::releaseSlot);
    try {
      Stages.join(changed);
    } finally {
      caller.ifPresent(CallingBody::reclaimSlot);
    }
  }
}
