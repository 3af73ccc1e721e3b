package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.NamedComputation;
import io.cusinart.core.serialization.CopyTemplates.Sharing;
import io.cusinart.core.serialization.CopyTemplates.Template;
import java.lang.ref.SoftReference;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The copies of a job's large computation on one worker, each of which one attempt uses at a time.
 * The cache of shared values keeps this object, and so drops it with the job or its build.
 * Thread-safe.
 *
 * <p>The size of a copy is taken to be the memory that decoding one has allocated.
 */
public final class ComputationCopies {

  /** The assumed heap for each encoded byte, if the JVM does not count allocations. */
  private static final int DECODED_FACTOR = 8;

  /** Up to this size, loading the classes may allocate far more than the first copy itself. */
  private static final int MAX_COLD_BYTES = 1 << 20;

  /** A copy below this part of the budget hardly limits the threads, so its size may be rough. */
  private static final int NEGLIGIBLE_DIVISOR = 1_024;

  /** The attempt that asks for a copy. */
  public interface Borrower {
    /** Tests if the attempt has ended although its body still runs. Called by any thread. */
    boolean isAbandoned();

    /** Called if the heap has no room for a copy of this size. */
    void onShortage(String computation, long copyBytes);
  }

  /** The right to use one copy at a time. Not thread-safe. */
  public final class Lease {
    private final CopyBudget.@Nullable Claim claim;

    private Lease(CopyBudget.@Nullable Claim claim) {
      this.claim = claim;
    }

    /** Returns a copy that no other attempt uses. The previous one must have been dropped. */
    public Object take() {
      for (SoftReference<Object> each; (each = idle.poll()) != null; ) {
        Object copy = each.get();
        if (copy != null) {
          return copy;
        }
      }
      return newCopy();
    }

    /**
     * Ends the lease. Must be called once.
     *
     * @param intact the copy, if every input that has used it has run to its end
     */
    public void close(@Nullable Object intact) {
      if (claim != null) {
        if (intact != null && reusable) {
          idle.push(new SoftReference<>(intact));
        }
        budget.release(claim);
      }
    }
  }

  private final CopyBudget budget;
  private final Template template;
  private final UnaryOperator<Payload> envelope;
  private final boolean reusable;
  private final String name;
  private final long copyBytes;
  private final CopyBudget.Account account = new CopyBudget.Account();

  /** Holds no more copies than were in use at once. They yield to a full heap. */
  private final Deque<SoftReference<Object>> idle = new ConcurrentLinkedDeque<>();

  /** Serves the waiting attempts in the order of their arrival. */
  private final Semaphore turn = new Semaphore(1, /* fair= */ true);

  /**
   * Decodes the first copy.
   *
   * @param reusable whether a copy may serve further attempts
   * @param envelope turns the encoded computation into the bytes of its shared value
   */
  ComputationCopies(
      UserObjectCodec codec,
      CopyTemplates templates,
      CopyBudget budget,
      Payload source,
      boolean reusable,
      UnaryOperator<Payload> envelope) {
    this.budget = budget;
    this.reusable = reusable;
    this.envelope = envelope;
    Measured copy = Measured.of(() -> requireNonNull(codec.decode(source)));
    this.name = nameOf(copy.value());
    this.template = templates.of(copy.value(), source);
    idle.push(new SoftReference<>(copy.value()));
    boolean mayBeInflated =
        source.size() <= MAX_COLD_BYTES && copy.bytes() > budget.maxBytes() / NEGLIGIBLE_DIVISOR;
    if (template.sharing() == Sharing.PARTS
        || (template.sharing() == Sharing.NOTHING && mayBeInflated)) {
      copy = Measured.of(template.copies());
      idle.push(new SoftReference<>(copy.value()));
    }
    this.copyBytes = copy.bytes() < 0 ? (long) DECODED_FACTOR * source.size() : copy.bytes();
  }

  private static String nameOf(Object computation) {
    Object body = computation instanceof DelegatingComputation of ? of.body() : computation;
    return body instanceof NamedComputation named
        ? named.computationName()
        : StatelessComputations.describe(body.getClass());
  }

  /** Returns a lease; empty if the heap has no room for a further copy. */
  public Optional<Lease> tryLease(Borrower borrower) {
    if (template.sharing() == Sharing.ALL) {
      return Optional.of(new Lease(null));
    }
    var claim = new CopyBudget.Claim(account, copyBytes, borrower::isAbandoned);
    if (turn.availablePermits() == 0 || turn.hasQueuedThreads() || !budget.tryAcquire(claim)) {
      borrower.onShortage(name, copyBytes);
      return Optional.empty();
    }
    return Optional.of(new Lease(claim));
  }

  /**
   * Blocks until the heap has room for the copy that {@link #tryLease} has denied.
   *
   * @throws InterruptedException if the attempt is cancelled or passes its deadline meanwhile
   */
  public Lease awaitLease(Borrower borrower) throws InterruptedException {
    var claim = new CopyBudget.Claim(account, copyBytes, borrower::isAbandoned);
    turn.acquire();
    try {
      budget.acquire(claim);
    } finally {
      turn.release();
    }
    return new Lease(claim);
  }

  /** Returns a copy that no input has used, regardless of the budget. */
  public Object newCopy() {
    return template.copies().get();
  }

  /** Tests if the copies share most of their content. */
  public boolean sharesContent() {
    return template.sharing() != Sharing.NOTHING;
  }

  /** Returns the bytes of the shared value, without the changes that tasks have made. */
  public Payload encoded() {
    return envelope.apply(template.encoded().get());
  }
}
