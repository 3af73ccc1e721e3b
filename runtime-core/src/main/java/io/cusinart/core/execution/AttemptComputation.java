package io.cusinart.core.execution;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NamedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.api.internal.ComputationCopier;
import io.cusinart.api.internal.Recomputable;
import io.cusinart.core.protocol.context.IndependenceHeader;
import io.cusinart.core.serialization.ComputationCopies;
import io.cusinart.core.serialization.DelegatingComputation;
import io.cusinart.core.serialization.StatelessComputations;
import io.cusinart.core.serialization.UserObjectCodec;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The copy of the computation that one attempt uses. Used by the thread of the attempt.
 *
 * <p>The elements of a batch use one copy in turn, as in a loop. It is replaced once it is spent:
 * when an input has left it with an exception, or has claimed it for itself. Only a copy that is
 * not spent returns to its {@link ComputationCopies}.
 */
final class AttemptComputation implements ComputationCopier, ComputationCopies.Borrower {

  /** True if all fields of a class are final and hold primitives, strings or enum constants. */
  private static final ClassValue<Boolean> CONSTANT =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return Arrays.stream(type.getDeclaredFields())
                  .filter(field -> !Modifier.isStatic(field.getModifiers()))
                  .allMatch(AttemptComputation::isConstant)
              && (type.getSuperclass() == null || get(type.getSuperclass()));
        }
      };

  /** Thrown if an attempt must return to its submitter, because no copy is free. */
  static final class NoCopyException extends Exception {
    private static final long serialVersionUID = 1L;

    NoCopyException() {
      super(null, null, false, false);
    }
  }

  private final TaskAttempt attempt;
  private @Nullable ComputationCopies copies;
  private ComputationCopies.@Nullable Lease lease;
  private @Nullable Object current;
  private boolean spent;

  AttemptComputation(TaskAttempt attempt) {
    this.attempt = attempt;
  }

  private static boolean isConstant(Field field) {
    Class<?> type = field.getType();
    return Modifier.isFinal(field.getModifiers())
        && (type.isPrimitive() || type.isEnum() || type == String.class);
  }

  /**
   * Returns what the attempt runs for each of its inputs.
   *
   * @param context that of the attempt, or of one element if the others run in child JVMs
   */
  @Nullable Object open(TaskContext context) throws InterruptedException, NoCopyException {
    Object decoded = decode();
    if (decoded instanceof ComputationCopies shared) {
      lease = leaseFrom(shared, context);
      copies = shared;
      decoded = lease.take();
    }
    current = decoded;
    Object named = bodyOf(decoded);
    attempt
        .body()
        .setComputation(
            named == null ? Void.class : named.getClass(),
            named instanceof NamedComputation declared ? declared.computationName() : null);
    return attempt.task().elements() != null && decoded instanceof DistributedComputation<?, ?> body
        ? forElements(body)
        : decoded;
  }

  /**
   * Without a free copy, the task waits on its submitter, where no timeout runs. It must wait here
   * if its submitter would send it again at once, or if other elements of its batch have run.
   */
  private ComputationCopies.Lease leaseFrom(ComputationCopies shared, TaskContext context)
      throws InterruptedException, NoCopyException {
    Optional<ComputationCopies.Lease> free = shared.tryLease(this);
    if (free.isPresent()) {
      return free.get();
    }
    if (context instanceof TaskAttempt && scopes().holdsTasksWithoutCopy(attempt.id())) {
      throw new NoCopyException();
    }
    // The tasks that have the copies may be waiting for nested ones, which need the slot.
    attempt.releaseSlot();
    try {
      return shared.awaitLease(this);
    } finally {
      attempt.reclaimSlot();
    }
  }

  private TaskScopes scopes() {
    return attempt.context().services().scopes().get();
  }

  private @Nullable Object decode() {
    TaskScope.Build build = attempt.build();
    StatelessComputations decoder =
        build == null ? attempt.context().computations() : build.codecs().computations();
    return decoder.decode(attempt.task().computation());
  }

  /** Returns what a batch runs for each element. It keeps no spent copy in the heap. */
  private DistributedComputation<?, ?> forElements(DistributedComputation<?, ?> opened) {
    if (CONSTANT.get(opened.getClass())) {
      return opened;
    }
    return opened.getClass().isAnnotationPresent(Recomputable.class)
        ? new RecomputableElements()
        : new Elements();
  }

  /** Gives each element a copy that is not spent. */
  @SuppressWarnings("serial") // It is never sent.
  private class Elements implements DistributedComputation<Object, Object> {
    /** With retries, an element gets a small computation to itself, as a single task does. */
    private final boolean independent =
        lease == null && IndependenceHeader.isIn(attempt.task().originOrNone().headers());

    @Override
    @SuppressWarnings("unchecked") // Each copy has the class of the first.
    public Object execute(Object input, TaskContext task) throws Exception {
      if (spent) {
        current = null;
        current = lease != null ? lease.take() : decode();
        spent = false;
      }
      boolean intact = false;
      try {
        Object result =
            ((DistributedComputation<Object, Object>) requireNonNull(current)).execute(input, task);
        intact = !independent;
        return result;
      } finally {
        spent |= !intact;
      }
    }
  }

  /** Shows the mark of the computation to its batch. */
  @Recomputable
  @SuppressWarnings("serial") // It is never sent.
  private final class RecomputableElements extends Elements {}

  /** Records that the attempt has ended with an exception. */
  void markSpent() {
    spent = true;
  }

  /** Ends the use of the copy. A cancelled body may have returned in the middle of its input. */
  void close() {
    if (lease != null) {
      lease.close(spent || attempt.cancelled() ? null : current);
      lease = null;
      copies = null;
    }
    current = null;
  }

  @Override
  public Object unusedCopyOf(Object value, Consumer<Object> onFullCopy) {
    Object own = claimOrCopy(value);
    if (copies == null || !copies.sharesContent()) {
      onFullCopy.accept(own);
    }
    return own;
  }

  @SuppressWarnings("ReferenceEquality") // An equal object is not the running computation.
  private Object claimOrCopy(Object value) {
    if (value != bodyOf(current)) {
      UserObjectCodec codec = attempt.body().codec();
      return requireNonNull(codec.decode(codec.packForTask(value)));
    }
    if (!spent) {
      spent = true;
      return value;
    }
    return requireNonNull(bodyOf(copies != null ? copies.newCopy() : decode()));
  }

  private static @Nullable Object bodyOf(@Nullable Object computation) {
    return computation instanceof DelegatingComputation adapter ? adapter.body() : computation;
  }

  @Override
  public boolean isAbandoned() {
    return attempt.isAbandoned();
  }

  @Override
  public void onShortage(String computation, long copyBytes) {
    scopes()
        .warnProgram(
            attempt.program(),
            "copies",
            "The tasks of [%s] wait for each other, because each needs its own copy of the captured objects (about %s KiB), and all copies may take a quarter of the worker's heap; pass read-only data with ExecutionEngine.share"
                .formatted(computation, Math.ceilDiv(copyBytes, 1_024)));
  }
}
