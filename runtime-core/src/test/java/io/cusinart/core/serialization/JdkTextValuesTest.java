package io.cusinart.core.serialization;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.settings.SerializationSettings;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class JdkTextValuesTest {
  private final UserObjectCodec codec =
      UserObjectCodec.create(
          new SerializationSettings(List.of(), 64, 1 << 20), getClass().getClassLoader());

  record Search(Path root, List<Charset> charsets) {}

  private Pattern copyOf(Pattern pattern) {
    return (Pattern) requireNonNull(codec.decode(codec.encode(pattern)));
  }

  @Test
  void pathsAndCharsetsArriveEqual() {
    var search =
        new Search(Path.of("../logs/a b"), List.of(UTF_8, Charset.forName("windows-1252")));

    assertThat(codec.decode(codec.encode(search))).isEqualTo(search);
  }

  @Test
  void aPatternKeepsItsFlagsAndTheScopeOfInlineFlags() {
    assertThat(copyOf(Pattern.compile("a", Pattern.CASE_INSENSITIVE)).matcher("A").matches())
        .isTrue();

    Pattern inline = copyOf(Pattern.compile("(?s)a.(?i:b)"));
    assertThat(inline.matcher("a\nB").matches()).isTrue();
    assertThat(inline.matcher("A\nB").matches()).isFalse();
    assertThatThrownBy(() -> copyOf(Pattern.compile("a(?i)b"))).hasMessageContaining("(?i:...)");
  }

  @Test
  void aPathOfAnotherFileSystemIsRefused() {
    assertThatThrownBy(() -> codec.encode(Path.of(URI.create("jrt:/java.base"))))
        .hasMessageContaining("outside the default file system");
  }
}
