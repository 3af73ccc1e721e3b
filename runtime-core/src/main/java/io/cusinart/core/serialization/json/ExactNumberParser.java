package io.cusinart.core.serialization.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import java.math.BigDecimal;

/**
 * Rejects numbers that Jackson would silently round or wrap: integers with more digits than a
 * {@code double} holds, numbers beyond its range, and values such as 200 for a {@code byte}. Not
 * thread-safe.
 */
final class ExactNumberParser extends JsonParserDelegate {

  ExactNumberParser(JsonParser parser) {
    super(parser);
  }

  @Override
  public byte getByteValue() throws IOException {
    int value = getIntValue();
    if (value != (byte) value) {
      throw outOfRange("a byte", Byte.class);
    }
    return (byte) value;
  }

  @Override
  public double getDoubleValue() throws IOException {
    double value = super.getDoubleValue();
    if (losesValue(value, Double.toString(value))) {
      throw outOfRange("a double", Double.class);
    }
    return value;
  }

  @Override
  public float getFloatValue() throws IOException {
    float value = super.getFloatValue();
    if (losesValue(value, Float.toString(value))) {
      throw outOfRange("a float", Float.class);
    }
    return value;
  }

  /**
   * Tests if the number differs from the value read. Rounding of a decimal fraction is accepted, as
   * in Java source code.
   */
  private boolean losesValue(double value, String text) throws IOException {
    if (!Double.isFinite(value)) {
      return true;
    }
    if (value == 0) {
      return getDecimalValue().signum() != 0;
    }
    return currentToken() == JsonToken.VALUE_NUMBER_INT
        && new BigDecimal(text).compareTo(getDecimalValue()) != 0;
  }

  private InputCoercionException outOfRange(String what, Class<?> type) throws IOException {
    return new InputCoercionException(
        this, "%s does not fit into %s".formatted(getText(), what), currentToken(), type);
  }
}
