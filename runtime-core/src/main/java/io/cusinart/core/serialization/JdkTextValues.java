package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.DefaultSerializers;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The serializers of {@link URI}, {@link Path}, {@link Pattern} and {@link Charset}, which are sent
 * as text.
 */
final class JdkTextValues {
  private JdkTextValues() {}

  static void register(Kryo kryo) {
    kryo.register(URI.class, new UriSerializer(), 23);
    kryo.register(Path.class, new PathSerializer(), 115);
    kryo.register(Pattern.class, new PatternSerializer(), 116);
    kryo.register(Charset.class, new CharsetSerializer(), 117);
  }

  /** Returns the public class under which the JDK's implementation of one of them is written. */
  static Optional<Class<?>> publicClassOf(Class<?> type) {
    return Stream.<Class<?>>of(Path.class, Charset.class)
        .filter(each -> each.isAssignableFrom(type))
        .findFirst();
  }

  private static final class UriSerializer extends DefaultSerializers.URISerializer {
    @Override
    public void write(Kryo kryo, Output output, URI uri) {
      // relativize may return a path such as a:b, whose text begins like a scheme.
      if (uri.getRawAuthority() == null && !isParsedFromItsText(uri, URI::create)) {
        throw new UnsupportedTypeException(
            "the URI [%s] cannot be parsed from its own text; send its getPath(), or an absolute URI"
                .formatted(UnsupportedTypeException.oneLine(uri.toString())));
      }
      super.write(kryo, output, uri);
    }
  }

  private static boolean isParsedFromItsText(Object value, Function<String, Object> parser) {
    try {
      return parser.apply(value.toString()).equals(value);
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  private static final class PathSerializer extends Serializer<Path> {
    @Override
    public void write(Kryo kryo, Output output, Path path) {
      if (!path.getFileSystem().equals(FileSystems.getDefault())) {
        throw new UnsupportedTypeException(
            "is a path outside the default file system; send its toUri()");
      }
      if (!isParsedFromItsText(path, Path::of)) {
        throw new UnsupportedTypeException(
            "the path [%s] has bytes that are not text in this JVM's encoding; send its toUri()"
                .formatted(UnsupportedTypeException.oneLine(path.toString())));
      }
      output.writeString(path.toString());
    }

    @Override
    public Path read(Kryo kryo, Input input, Class<? extends Path> type) {
      return Path.of(input.readString());
    }
  }

  private static final class PatternSerializer extends Serializer<Pattern> {
    private static final Pattern INLINE_FLAGS = Pattern.compile("\\(\\?[a-zA-Z-]+\\)");
    private static final Pattern LEADING_FLAGS = Pattern.compile("^(\\(\\?[a-zA-Z-]+\\))+");

    @Override
    public void write(Kryo kryo, Output output, Pattern pattern) {
      String rest = LEADING_FLAGS.matcher(pattern.pattern()).replaceFirst("");
      if ((pattern.flags() & Pattern.LITERAL) == 0 && INLINE_FLAGS.matcher(rest).find()) {
        // Pattern.flags() includes inline flags, which would then apply to the whole expression.
        throw new UnsupportedTypeException(
            "is a pattern that changes its flags after its start; write a group, such as (?i:...)");
      }
      output.writeString(pattern.pattern());
      output.writeVarInt(pattern.flags(), true);
    }

    @Override
    public Pattern read(Kryo kryo, Input input, Class<? extends Pattern> type) {
      try {
        return Pattern.compile(input.readString(), input.readVarInt(true));
      } catch (IllegalArgumentException invalid) {
        throw UnsupportedTypeException.withCause("is not a valid regular expression", invalid);
      }
    }
  }

  private static final class CharsetSerializer extends Serializer<Charset> {
    @Override
    public void write(Kryo kryo, Output output, Charset charset) {
      output.writeString(charset.name());
    }

    @Override
    public Charset read(Kryo kryo, Input input, Class<? extends Charset> type) {
      return Charset.forName(input.readString());
    }
  }
}
