package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.program.ValueSerializer;
import io.cusinart.core.support.text.TextDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLConnection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link ValueSerializer}s of one class loader, which are created on first use. Thread-safe.
 *
 * <p>{@link java.util.ServiceLoader} is not used, because it requires a public class with a public
 * constructor, which a class nested in a single source file rarely is.
 */
final class ValueSerializers {
  private static final Logger LOG = LoggerFactory.getLogger(ValueSerializers.class);
  private static final String RESOURCE = "META-INF/services/" + ValueSerializer.class.getName();

  private final ClassLoader loader;
  private volatile @Nullable List<ValueSerializer<?>> loaded;

  ValueSerializers(ClassLoader loader) {
    this.loader = loader;
  }

  /** Returns the loader of the serializers and of the application's classes. */
  ClassLoader loader() {
    return loader;
  }

  boolean isEmpty() {
    return all().isEmpty();
  }

  /** Tests if a serializer is registered for this type or one of its subtypes. */
  boolean coversSubtypeOf(Class<?> type) {
    return all().stream().map(ValueSerializer::type).anyMatch(type::isAssignableFrom);
  }

  /** Returns the serializer with the most specific type for the values of this class. */
  Optional<Serializer<Object>> find(Class<?> type) {
    if (type.isHidden()) {
      return Optional.empty();
    }
    return all().stream()
        .filter(each -> each.type().isAssignableFrom(type))
        .reduce((best, next) -> isProperSubtype(next.type(), best.type()) ? next : best)
        .map(best -> adapt(best, type));
  }

  private static boolean isProperSubtype(Class<?> type, Class<?> of) {
    return type != of && of.isAssignableFrom(type);
  }

  private static <T> Serializer<Object> adapt(ValueSerializer<T> serializer, Class<?> type) {
    return new Adapter<>(serializer, type.asSubclass(serializer.type()));
  }

  private List<ValueSerializer<?>> all() {
    List<ValueSerializer<?>> known = loaded;
    if (known == null) {
      known = registeredNames().stream().flatMap(name -> create(name).stream()).toList();
      loaded = known;
    }
    return known;
  }

  private Set<String> registeredNames() {
    var names = new LinkedHashSet<String>();
    try {
      for (URL url : Collections.list(loader.getResources(RESOURCE))) {
        URLConnection connection = url.openConnection();
        // The JDK's cache would keep the jar open after its build has been unloaded.
        connection.setUseCaches(false);
        try (InputStream in = connection.getInputStream()) {
          TextDecoder.decodeFile(url.toString(), in.readAllBytes())
              .lines()
              .map(line -> line.replaceAll("#.*", "").strip())
              .filter(name -> !name.isEmpty())
              .forEach(names::add);
        }
      }
    } catch (IOException | RuntimeFailure.Invalid failed) {
      throw UnsupportedTypeException.withCause(RESOURCE + " cannot be read", failed);
    }
    return names;
  }

  private Optional<ValueSerializer<?>> create(String name) {
    String what = "the ValueSerializer " + UnsupportedTypeException.oneLine(name);
    try {
      Constructor<?> constructor = Class.forName(name, true, loader).getDeclaredConstructor();
      constructor.setAccessible(true);
      var serializer = (ValueSerializer<?>) constructor.newInstance();
      requireNonNull(serializer.type(), "type()");
      return Optional.of(serializer);
    } catch (ClassNotFoundException _) {
      // A shipped build also sees the worker's registrations, but not their classes.
      LOG.warn("The class [{}], which is listed in [{}], was not found", name, RESOURCE);
      return Optional.empty();
    } catch (NoSuchMethodException _) {
      throw new UnsupportedTypeException(
          what + " has no no-argument constructor; add one, and make a nested class static");
    } catch (InvocationTargetException failed) {
      throw UnsupportedTypeException.withCause(
          "the constructor of %s threw".formatted(what), failed.getTargetException());
    } catch (ReflectiveOperationException | RuntimeException | LinkageError failed) {
      throw UnsupportedTypeException.withCause(what + " cannot be created", failed);
    }
  }

  /** Writes a value as the length of its bytes, followed by them. */
  private static final class Adapter<T> extends Serializer<Object> {
    private final ValueSerializer<T> serializer;
    private final Class<? extends T> type;

    Adapter(ValueSerializer<T> serializer, Class<? extends T> type) {
      this.serializer = serializer;
      this.type = type;
    }

    @Override
    public void write(Kryo kryo, Output output, Object value) {
      byte[] bytes;
      try {
        bytes = requireNonNull(serializer.serialize(type.cast(value)), "it returned null");
      } catch (Exception thrown) {
        throw failure(thrown);
      }
      output.writeVarInt(bytes.length, true);
      output.writeBytes(bytes);
    }

    @Override
    public Object read(Kryo kryo, Input input, Class<?> ignored) {
      byte[] bytes = input.readBytes(input.readVarInt(true));
      try {
        return requireNonNull(serializer.deserialize(type, bytes), "it returned null");
      } catch (Exception thrown) {
        throw failure(thrown);
      }
    }

    private UnsupportedTypeException failure(Exception thrown) {
      return UnsupportedTypeException.withCause(
          "the ValueSerializer %s failed".formatted(serializer.getClass().getName()),
          thrown instanceof InvocationTargetException call ? call.getTargetException() : thrown);
    }
  }
}
