package io.cusinart.cli.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.services.Admin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads a log through its service, as {@code cusinart logs} does. */
final class RotatedLogTest {

  @TempDir Path directory;

  private RotatedLog.@Nullable Cursor cursor;

  private Path file() {
    return directory.resolve("node.log");
  }

  private void append(String text) throws IOException {
    Files.writeString(file(), text, CREATE, APPEND);
  }

  private void rotate(boolean byCopy) throws IOException {
    if (byCopy) {
      Files.copy(file(), directory.resolve("node.log.1"), REPLACE_EXISTING);
      Files.writeString(file(), "");
    } else {
      Files.move(file(), directory.resolve("node.log.1"), REPLACE_EXISTING);
    }
  }

  private String tail(int lines) {
    cursor = null;
    return readOn(lines);
  }

  private String readOn(int lines) {
    var service = new NodeLogService(Optional.of(file()));
    var text = new StringBuilder();
    RotatedLog.Page page;
    do {
      String query =
          CommandJson.write(
              cursor == null
                  ? NodeLogService.Query.ofLast(lines)
                  : new NodeLogService.Query(0, cursor));
      String reply = service.handle(new Admin.Command("read", query)).toCompletableFuture().join();
      page = CommandJson.read(reply, RotatedLog.Page.class);
      text.append(page.gap() ? "(gap)" : "").append(UTF_8.decode(page.bytes()));
      cursor = page.next();
    } while (page.more());
    return text.toString();
  }

  @Test
  void theLastLinesMayBeginInTheRotatedFile() throws IOException {
    assertThat(tail(5)).isEmpty();
    append("a\nb\n");
    rotate(false);
    assertThat(tail(1)).isEqualTo("b\n");
    append("\nd\ne");

    assertThat(tail(0)).isEmpty();
    assertThat(tail(2)).isEqualTo("d\ne");
    assertThat(tail(3)).isEqualTo("\nd\ne");
    assertThat(tail(4)).isEqualTo("b\n\nd\ne");
    assertThat(tail(Integer.MAX_VALUE)).isEqualTo("a\nb\n\nd\ne");
  }

  @Test
  void linesMayBeLongerThanAPage() throws IOException {
    String line = "x".repeat(2 * RotatedLog.PAGE_BYTES - 1) + "\n";
    append("first\n" + line);
    rotate(false);
    append(line);

    assertThat(tail(2)).isEqualTo(line + line);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFollowerMissesNothingInOneRotationAndIsToldOfTwo(boolean byCopy) throws IOException {
    append("a\n");
    assertThat(tail(1)).isEqualTo("a\n");
    append("b\n");
    rotate(byCopy);
    append("longer than before\n");
    assertThat(readOn(0)).isEqualTo("b\nlonger than before\n");
    assertThat(readOn(0)).isEmpty();

    rotate(byCopy);
    append("lost\n");
    rotate(byCopy);
    append("c\n");
    assertThat(readOn(0)).isEqualTo("(gap)c\n");
  }

  @Test
  void aPositionOutsideTheFileIsAGap() throws IOException {
    append("a\n");
    for (long offset : new long[] {-1, Long.MIN_VALUE, 3, Long.MAX_VALUE}) {
      cursor = new RotatedLog.Cursor(false, offset, 0);
      assertThat(readOn(0)).isEqualTo("(gap)a\n");
    }
  }

  @Test
  void aNodeWithoutAFileSaysWhereItsOutputIs() {
    var service = new NodeLogService(Optional.empty());

    assertThatThrownBy(() -> service.handle(new Admin.Command("read", "{}")))
        .hasMessageContaining("kubectl logs");
  }
}
