package io.cusinart.core.serialization.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.deser.std.UntypedObjectDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/**
 * Reads JSON values whose class is not declared. A number is converted to the first type that can
 * represent it exactly: {@code Long} or {@code BigInteger}, {@code Double} or {@code BigDecimal}.
 * Immutable.
 */
final class AnyValueDeserializer extends UntypedObjectDeserializer {

  private static final long serialVersionUID = 1;

  /** Registers the deserializer with Jackson. */
  static final class Module extends SimpleModule {
    private static final long serialVersionUID = 1;

    Module() {
      super("any-value");
      addDeserializer(Object.class, new AnyValueDeserializer());
    }
  }

  AnyValueDeserializer() {
    super((JavaType) null, (JavaType) null);
  }

  @Override
  public @Nullable Object deserialize(JsonParser parser, DeserializationContext context)
      throws IOException {
    if (parser.currentToken() == JsonToken.VALUE_NUMBER_INT) {
      return whole(parser.getBigIntegerValue());
    }
    if (parser.currentToken() == JsonToken.VALUE_NUMBER_FLOAT) {
      return decimal(parser.getDecimalValue());
    }
    return super.deserialize(parser, context);
  }

  private static Number whole(BigInteger value) {
    return value.bitLength() < Long.SIZE ? value.longValue() : value;
  }

  private static Number decimal(BigDecimal value) {
    double near = value.doubleValue();
    boolean fits = Double.isFinite(near) && (near != 0 || value.signum() == 0);
    return fits ? near : value;
  }
}
