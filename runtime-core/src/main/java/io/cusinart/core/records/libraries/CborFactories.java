package io.cusinart.core.records.libraries;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;

/**
 * The only class that refers to Jackson's CBOR module, which the starter for Spring Boot replaces
 * by a relocated copy. Stateless.
 */
public final class CborFactories {

  private static final String RELOCATED = "io.cusinart.spring.internal.PortableCborFactory";

  private CborFactories() {}

  /** Returns a new factory. Only its parsers of byte arrays may be used. */
  public static JsonFactory create() {
    try {
      return Original.create();
    } catch (NoClassDefFoundError _) {
      return createRelocated();
    }
  }

  /** Uses no service file, which a fat jar could lose and the application would see. */
  private static JsonFactory createRelocated() {
    try {
      return Class.forName(RELOCATED).asSubclass(JsonFactory.class).getConstructor().newInstance();
    } catch (ReflectiveOperationException missing) {
      throw new IllegalStateException(
          "the class path lacks jackson-dataformat-cbor; add it", missing);
    }
  }

  /** Cannot be linked without the module. */
  private static final class Original {
    static JsonFactory create() {
      return new CBORFactory();
    }
  }
}
