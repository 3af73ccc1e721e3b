package io.cusinart.dataflow;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.internal.RecordEquality;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Assigns keys to partitions so that equal keys get the same partition in every JVM. {@code
 * hashCode} cannot do that: for an enum, and for any record or list that contains one, it differs
 * between JVMs. Immutable.
 */
final class KeyHash {

  private static final String ADVICE =
      "use a string, number, enum, UUID or java.time value, or a record or list of these";

  /** The accessors of each record class. Attached to the class, so that it can be unloaded. */
  private static final ClassValue<List<Method>> ACCESSORS =
      new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
          return accessorsOf(type);
        }
      };

  private static final KeyHash BY_LOCAL_TIMES = new KeyHash(ZonedDateTime::hashCode);
  private static final KeyHash BY_INSTANTS = new KeyHash(time -> time.toInstant().hashCode());

  private final ToIntFunction<ZonedDateTime> timeHash;

  private KeyHash(ToIntFunction<ZonedDateTime> timeHash) {
    this.timeHash = timeHash;
  }

  /**
   * Returns the partition of a key, from 0 to {@code count}, exclusive.
   *
   * @throws RuntimeFailure.Invalid if the key cannot be hashed by its content
   */
  static int partitionOf(@Nullable Object key, int count) {
    return BY_LOCAL_TIMES.choosePartition(key, count);
  }

  /** Like {@link #partitionOf}, but independent of the JDK's zone rules. */
  static int partitionByInstants(@Nullable Object key, int count) {
    return BY_INSTANTS.choosePartition(key, count);
  }

  private int choosePartition(@Nullable Object key, int count) {
    if (key == null) {
      throw new RuntimeFailure.Invalid("a key is null; filter such elements out, or " + ADVICE);
    }
    return KeyTypes.isSummary(key) ? 0 : Integer.remainderUnsigned(mix(hash(key)), count);
  }

  /** The finalizer of MurmurHash3, which spreads regular keys such as multiples of the count. */
  private static int mix(int hash) {
    int mixed = (hash ^ (hash >>> 16)) * 0x85ebca6b;
    mixed = (mixed ^ (mixed >>> 13)) * 0xc2b2ae35;
    return mixed ^ (mixed >>> 16);
  }

  private int hash(@Nullable Object value) {
    return switch (value) {
      case null -> 0;
      case String _, Long _, Integer _, Short _, Byte _, Double _, Float _ -> value.hashCode();
      case Character _, Boolean _, BigInteger _, BigDecimal _, UUID _ -> value.hashCode();
      case Enum<?> constant -> constant.name().hashCode();
      case Record components -> hashComponents(components);
      case List<?> elements -> hashElements(elements);
      case Map.Entry<?, ?> pair -> append(hash(pair.getKey()), pair.getValue());
      case ZonedDateTime time -> timeHash.applyAsInt(time);
      default -> {
        if (!value.getClass().getPackageName().equals("java.time")) {
          throw new RuntimeFailure.Invalid(
              "a key is or contains a %s, which cannot be hashed by its content; %s"
                  .formatted(value.getClass().getTypeName(), ADVICE));
        }
        yield value.hashCode();
      }
    };
  }

  private int append(int hash, @Nullable Object next) {
    return 31 * mix(hash) + hash(next);
  }

  private int hashElements(List<?> elements) {
    int hash = 1;
    for (Object each : elements) {
      hash = append(hash, each);
    }
    return hash;
  }

  private int hashComponents(Record key) {
    int hash = 1;
    for (Method accessor : ACCESSORS.get(key.getClass())) {
      hash = append(hash, componentOf(key, accessor));
    }
    return hash;
  }

  /** Passes the accessor and the value of each component of a key to an action. */
  static void forEachComponent(Record key, BiConsumer<Method, @Nullable Object> action) {
    for (Method accessor : ACCESSORS.get(key.getClass())) {
      action.accept(accessor, componentOf(key, accessor));
    }
  }

  private static @Nullable Object componentOf(Record key, Method accessor) {
    try {
      return accessor.invoke(key);
    } catch (ReflectiveOperationException failed) {
      throw new IllegalStateException("cannot read a key with " + accessor, failed);
    }
  }

  private static List<Method> accessorsOf(Class<?> type) {
    if (declaresEquals(type)) {
      throw new RuntimeFailure.Invalid(
          "a key is or contains the record %s, whose own equals may ignore its components; remove that method, and normalize the components instead"
              .formatted(type.getName()));
    }
    List<Method> accessors =
        Arrays.stream(type.getRecordComponents()).map(RecordComponent::getAccessor).toList();
    accessors.forEach(each -> each.setAccessible(true));
    return accessors;
  }

  private static boolean declaresEquals(Class<?> type) {
    try (InputStream file =
        type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
      return RecordEquality.declaresEquals(type, file == null ? new byte[0] : file.readAllBytes());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
