package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Models.Box;
import com.acme.Models.Memo;
import com.acme.Models.Note;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the serializers that a program registers. */
final class ValueSerializersTest {
  private static final String MESSAGES = "com.acme.Models$MessageSerializer";
  private static final String MEMOS = "com.acme.Models$MemoSerializer";

  private static ClassLoader loaderWith(Path directory, String... lines) throws IOException {
    Path services = Files.createDirectories(directory.resolve("META-INF/services"));
    Files.writeString(
        services.resolve("io.cusinart.core.program.ValueSerializer"), String.join("\r\n", lines));
    return new URLClassLoader(
        new URL[] {directory.toUri().toURL()}, ValueSerializersTest.class.getClassLoader());
  }

  private static Object copy(UserObjectCodec codec, Object value) {
    return requireNonNull(codec.decode(codec.encode(value)));
  }

  @Test
  void aSerializerCoversSubtypesWithAndWithoutShipping(@TempDir Path directory) throws IOException {
    ClassLoader loader = loaderWith(directory, "# messages", "com.acme.Absent", MESSAGES);
    UserObjectCodec guarded = Codecs.loadingWith(loader);

    var notes = (Note[]) copy(guarded, new Note[] {new Note("a"), new Note("b")});
    var box = (Box) copy(guarded.forLoader(loader), new Box("box", new Note("c")));

    assertThat(notes).extracting(Note::text).containsExactly("a", "b");
    assertThat(((Note) requireNonNull(box.content)).text()).isEqualTo("c");
    assertThat(guarded.checkDeclaredType(Note.class)).isEmpty();
  }

  @Test
  void theMostSpecificSerializerIsUsed(@TempDir Path directory) throws IOException {
    UserObjectCodec codec = Codecs.loadingWith(loaderWith(directory, MESSAGES, MEMOS));

    assertThat(copy(codec, new Memo("a"))).isEqualTo(new Memo("a!"));
  }

  @Test
  void bytesAreReadAsTheyWereWritten(@TempDir Path directory) throws IOException {
    UserObjectCodec with = Codecs.loadingWith(loaderWith(directory, MEMOS));
    UserObjectCodec without = Codecs.allowing();

    assertThat(with.decode(without.encode(new Memo("a")))).isEqualTo(new Memo("a"));
    assertThatThrownBy(() -> without.decode(with.encode(new Memo("a"))))
        .isInstanceOf(IncompatibleClassException.class)
        .hasMessageContaining("Memo has a ValueSerializer on the sender but not on this node");
  }

  @Test
  void aFailureNamesTheSerializer(@TempDir Path directory) throws IOException {
    UserObjectCodec codec = Codecs.loadingWith(loaderWith(directory, MESSAGES));

    assertThatThrownBy(() -> codec.encode(List.of(new Note(""))))
        .hasMessageEndingWith(
            "[0]: the ValueSerializer " + MESSAGES + " failed: java.io.IOException: no text");
  }
}
