package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A cache of computations without fields, such as most lambdas and many records. Their encoded
 * bytes never change, and one instance can serve all tasks, so each is encoded once per class and
 * decoded once per encoding. Thread-safe.
 */
public final class StatelessComputations {

  /** Maximum number of decoded computations in the cache, more than a usual program has. */
  private static final int MAX_CACHED = 1_000;

  /** Larger computations have fields, so hashing their bytes for a lookup would be in vain. */
  private static final int MAX_STATELESS_BYTES = 8 << 10;

  /** The cached properties of a computation's class. */
  private static final class CachedClass {
    final boolean stateless;
    volatile @Nullable Payload encoded;
    volatile boolean checked;

    CachedClass(Class<?> type) {
      this.stateless = isStateless(type);
    }
  }

  private final UserObjectCodec codec;
  private final CopyTemplates templates;

  /**
   * The properties are attached to the classes themselves, so that their class loader can still be
   * garbage-collected.
   */
  private final ClassValue<CachedClass> classes =
      new ClassValue<>() {
        @Override
        protected CachedClass computeValue(Class<?> type) {
          return new CachedClass(type);
        }
      };

  private final Map<Payload, Object> decoded = new ConcurrentHashMap<>();

  /** Creates a cache on top of a codec. */
  public StatelessComputations(UserObjectCodec codec) {
    this.codec = codec;
    this.templates = new CopyTemplates(codec);
  }

  private static boolean isStateless(Class<?> type) {
    Class<?> each = type;
    while (each != null && each != Object.class) {
      if (Arrays.stream(each.getDeclaredFields())
          .anyMatch(field -> !Modifier.isStatic(field.getModifiers()))) {
        return false;
      }
      each = each.getSuperclass();
    }
    return true;
  }

  /**
   * Returns the encoded computation.
   *
   * @throws io.cusinart.api.RuntimeFailure.Invalid if it cannot be encoded, or if no value of its
   *     declared result type can be encoded, which is thus reported before the body runs
   */
  public Payload encode(Object computation) {
    CachedClass type = classes.get(computation.getClass());
    Payload cached = type.encoded;
    if (cached != null) {
      return cached;
    }
    var fresh = codec.packForTask(computation);
    requireEncodableResult(
        computation instanceof DelegatingComputation of ? of.body() : computation);
    if (type.stateless) {
      type.encoded = fresh;
    }
    return fresh;
  }

  /**
   * Returns what stands for an encoded computation whose bytes are shared. No copy of it serves a
   * second attempt.
   */
  public Payload encodeHandle(SharedHandle<byte[]> bytes, Payload computation) {
    Payload own = codec.pack(new SharedComputation(bytes));
    return own.withClassesOf(computation).withCaptures(computation.captures().and(own.captures()));
  }

  /** Checks the declared result type, once for each class. */
  private void requireEncodableResult(Object body) {
    CachedClass type = classes.get(body.getClass());
    if (type.checked) {
      return;
    }
    Optional<String> problem = DeclaredResult.of(body).flatMap(codec::checkDeclaredType);
    if (problem.isPresent()) {
      throw new RuntimeFailure.Invalid(
          "the result of %s is not serializable: %s"
              .formatted(describe(body.getClass()), problem.get()));
    }
    type.checked = true;
  }

  static String describe(Class<?> body) {
    String name = body.getName();
    int lambda = ClassPolicy.isLambda(body) ? name.indexOf("$$") : -1;
    return lambda < 0 ? name : "a lambda at " + name.substring(0, lambda);
  }

  /**
   * Returns the decoded computation, or the {@link ComputationCopies} of one that was sent as a
   * shared value. May block.
   *
   * @throws io.cusinart.api.RuntimeFailure.Invalid if the bytes are not a valid encoding
   */
  public @Nullable Object decode(Payload computation) {
    Object cached = computation.size() > MAX_STATELESS_BYTES ? null : decoded.get(computation);
    if (cached != null) {
      return cached;
    }
    Object fresh = codec.decode(computation);
    if (fresh instanceof SharedHandle<?> shared) {
      // A map sends a handle in place of a large computation.
      return shared.resolve(bytes -> copiesOf(bytes, true, UnaryOperator.identity()));
    }
    if (fresh instanceof SharedComputation(SharedHandle<?> shared)) {
      Object resolved =
          shared.resolve(packed -> {
            var bytes = new Payload((byte[]) requireNonNull(codec.decode(packed)));
            return copiesOf(bytes, false, whole -> codec.pack(whole.bytes()));
          });
      return resolved instanceof byte[] bytes ? codec.decode(bytes) : resolved;
    }
    if (fresh != null && classes.get(fresh.getClass()).stateless && decoded.size() < MAX_CACHED) {
      // The bytes are copied, because the payload may refer to a large message, which would stay in
      // memory.
      decoded.put(new Payload(computation.bytes()), fresh);
    }
    return fresh;
  }

  private ComputationCopies copiesOf(
      Payload source, boolean reusable, UnaryOperator<Payload> envelope) {
    return new ComputationCopies(
        codec, templates, CopyBudget.OF_THIS_JVM, source, reusable, envelope);
  }
}
