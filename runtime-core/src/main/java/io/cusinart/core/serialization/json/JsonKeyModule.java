package io.cusinart.core.serialization.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleKeyDeserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads map keys that are records, collections or optional values as JSON text. By
 * default, Jackson writes them by {@code toString()}, which cannot be read back.
 */
final class JsonKeyModule extends SimpleModule {

  private static final long serialVersionUID = 1;

  JsonKeyModule() {
    super("json-keys");
    addKeySerializer(Record.class, new AsJson<>());
    addKeySerializer(Collection.class, new AsJson<>());
    addKeySerializer(Map.class, new AsJson<>());
    addKeySerializer(Optional.class, new AsJson<>());
    setKeyDeserializers(new FromJson());
  }

  private static boolean hasJsonKeys(JavaType type) {
    return type.isRecordType()
        || (type.isContainerType() && !type.isArrayType())
        || type.hasRawClass(Optional.class);
  }

  private static final class AsJson<T> extends JsonSerializer<T> {
    @Override
    public void serialize(T key, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      out.writeFieldName(JsonTextCodec.write(key));
    }
  }

  private static final class FromJson extends SimpleKeyDeserializers {
    private static final long serialVersionUID = 1;

    @Override
    public @Nullable KeyDeserializer findKeyDeserializer(
        JavaType type, DeserializationConfig config, BeanDescription bean) {
      return hasJsonKeys(type) ? new OfType(type) : null;
    }
  }

  private static final class OfType extends KeyDeserializer {
    private final JavaType type;

    OfType(JavaType type) {
      this.type = type;
    }

    @Override
    public @Nullable Object deserializeKey(String key, DeserializationContext context)
        throws IOException {
      return JsonTextCodec.read(key, type);
    }
  }
}
