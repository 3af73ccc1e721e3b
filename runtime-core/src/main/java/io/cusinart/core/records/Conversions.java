package io.cusinart.core.records;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a value is the one that a node holds. Jackson converts almost any node to any
 * type, and reads the milliseconds of a {@code Date} as the seconds of an {@code Instant}.
 *
 * <p>A value is accepted if it would be written as the same node, if it is the same number, or if
 * the node is its text. {@link ComponentTypes} tells apart the types that are written alike.
 */
final class Conversions {

  /** The scale of the seconds as which instants and durations are written. */
  private static final int SECONDS_SCALE = 9;

  /** A number without the leading zeros, plus sign or spaces that a code may have. */
  private static final Pattern DECIMAL = Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?");

  private Conversions() {}

  /** Returns true unless reading a node as this value has changed it. */
  static boolean isLossless(Object node, Object value, JavaType type) throws IOException {
    Class<?> actual = TypeNames.classOf(value);
    if (!TypeNames.isJdk(actual) && (ObjectShape.isCustomized(actual) || !actual.isEnum())) {
      return ObjectShape.of(actual).isEmpty(); // See requireSameForms.
    }
    if (node instanceof Map) {
      return true; // A bean of the JDK.
    }
    if (!isScalarOrList(node)) { // A value from a migration.
      Object written = LeafValues.toTree(LeafValues.write(node, type));
      return ComponentTypes.isConvertible(node, value)
          && written != null
          && isScalarOrList(written)
          && !(written instanceof Number && value instanceof String)
          && isLossless(written, value, type);
    }
    return switch (value) {
      case Number _, Boolean _ when node instanceof String text -> isPrintedAs(value, text);
      case String text when node instanceof Number || node instanceof Boolean ->
          !isSeconds(node) && text.equals(node.toString());
      case Number number -> node instanceof Number stored && isSameNumber(stored, number);
      case OptionalInt one -> one.isPresent() && isLossless(node, one.getAsInt(), type);
      case OptionalLong one -> one.isPresent() && isLossless(node, one.getAsLong(), type);
      case OptionalDouble one -> one.isPresent() && isLossless(node, one.getAsDouble(), type);
      case Enum<?> constant -> constant.name().equals(node);
      case Instant _, Duration _, ZonedDateTime _, OffsetDateTime _ when isSeconds(node) -> true;
      // These are parsed strictly, and a zone's offset may differ in another JDK.
      case ZonedDateTime _, OffsetDateTime _ when node instanceof String -> true;
      default -> isTextOf(node, value) || isWrittenAs(node, value, type);
    };
  }

  private static boolean isScalarOrList(Object node) {
    return node instanceof String
        || node instanceof Number
        || node instanceof Boolean
        || node instanceof byte[]
        || node instanceof List;
  }

  private static boolean isSeconds(Object node) {
    return node instanceof BigDecimal number && number.scale() == SECONDS_SCALE;
  }

  /** Tests if a text is what a number or boolean prints, or is the same number in decimal. */
  private static boolean isPrintedAs(Object value, String text) {
    return value.toString().equals(text)
        || (value instanceof Number number
            && !isSpecial(number)
            && DECIMAL.matcher(text).matches()
            && new BigDecimal(text).compareTo(decimalOf(number, true)) == 0);
  }

  private static boolean isTextOf(Object node, Object value) {
    return (value instanceof UUID || ComponentTypes.isTime(value)) && value.toString().equals(node);
  }

  /** Also accepts Jackson's default form, which the first format has. */
  private static boolean isWrittenAs(Object node, Object value, JavaType type) throws IOException {
    Object written = LeafValues.toTree(LeafValues.write(value, type));
    if (Objects.deepEquals(node, written)) {
      return true;
    }
    if (node instanceof String && written instanceof String) {
      // The text of a path or an address depends on the machine.
      return ComponentTypes.typeOf(value).isEmpty()
          && !(value instanceof TimeZone || value instanceof Charset);
    }
    return Objects.deepEquals(LeafValues.toTree(node), LeafValues.toTree(value));
  }

  /**
   * Compares numbers exactly. Between a {@code BigDecimal} and a floating-point number, the digits
   * that the latter prints count.
   */
  private static boolean isSameNumber(Number stored, Number value) {
    if (isFloating(stored) && isFloating(value)) {
      return Double.compare(stored.doubleValue(), value.doubleValue()) == 0;
    }
    if (isSpecial(stored) || isSpecial(value) || isSeconds(stored)) {
      return false;
    }
    boolean printed = stored instanceof BigDecimal || value instanceof BigDecimal;
    return decimalOf(stored, printed).compareTo(decimalOf(value, printed)) == 0;
  }

  private static BigDecimal decimalOf(Number number, boolean printed) {
    return isFloating(number) && !printed
        ? new BigDecimal(number.doubleValue())
        : new BigDecimal(number.toString());
  }

  private static boolean isFloating(Number number) {
    return number instanceof Double || number instanceof Float;
  }

  /** Returns true for NaN and the infinities. */
  private static boolean isSpecial(Number number) {
    return isFloating(number) && !Double.isFinite(number.doubleValue());
  }

  /**
   * Compares the stored tree of a class with a custom mapping with the tree that it would write.
   * Scalars may differ in their values, since getters may compute them, but not in their forms.
   *
   * @throws RecordMappingException if a scalar has been converted
   */
  static void requireSameForms(@Nullable Object stored, @Nullable Object written, ValuePath path) {
    if (stored instanceof Map<?, ?> before && written instanceof Map<?, ?> after) {
      before.forEach((name, each) ->
          requireSameForms(each, after.get(name), path.component(String.valueOf(name))));
    } else if (stored instanceof List<?> before && written instanceof List<?> after) {
      // A set may have another order. Unlike maps and lists, nodes compare arrays by content.
      Set<JsonNode> unchanged = new HashSet<>();
      after.forEach(each -> unchanged.add(CborMapper.INSTANCE.valueToTree(each)));
      for (int i = 0; i < Math.min(before.size(), after.size()); i++) {
        if (!unchanged.contains(CborMapper.INSTANCE.<JsonNode>valueToTree(before.get(i)))) {
          requireSameForms(before.get(i), after.get(i), path.index(i));
        }
      }
    } else if (stored != null && written != null && isConverted(stored, written)) {
      throw new RecordMappingException(
          path, "the value %s does not fit the component's type".formatted(stored));
    }
  }

  private static boolean isConverted(Object stored, Object written) {
    if (!isScalarOrList(stored) || !isScalarOrList(written)) {
      return false;
    }
    if (stored instanceof Number before && written instanceof Number after) {
      if (isInteger(before) && isInteger(after)) {
        // Jackson reads 128 to 255 as negative bytes, and refuses every other overflow.
        return after.longValue() < 0 && before.longValue() == after.longValue() + 256;
      }
      if (before instanceof BigDecimal one
          && after instanceof BigDecimal other
          && (one.signum() == 0 || other.signum() == 0)) {
        return false; // Zero seconds are written with another scale.
      }
      return isSeconds(before) != isSeconds(after)
          ? before.doubleValue() != 0 || after.doubleValue() != 0
          : before.getClass() != after.getClass() && !isSameNumber(before, after);
    }
    if (stored instanceof String text
        && (written instanceof Number || written instanceof Boolean)) {
      return isSeconds(written) || !isPrintedAs(written, text);
    }
    if (written instanceof String text && (stored instanceof Number || stored instanceof Boolean)) {
      return isSeconds(stored) || !text.equals(stored.toString());
    }
    return stored.getClass() != written.getClass();
  }

  private static boolean isInteger(Number number) {
    return number instanceof Integer || number instanceof Long || number instanceof BigInteger;
  }
}
