package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.support.text.ShellWords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shell reads the commands that messages suggest as they are meant. */
@Tag("cluster")
final class PrintedCommandsTest extends CommandFixture {

  @TempDir private Path directory;

  @Test
  void shellReadsBackEveryQuotedWord() throws IOException, InterruptedException {
    List<String> words =
        IntStream.range(1, 128)
            .mapToObj(Character::toString)
            .flatMap(each -> List.of(each, each + "a", "a" + each + "b" + each, "").stream())
            .toList();

    assertThat(readByShell(words.stream().map(ShellWords::quote).collect(Collectors.joining(" "))))
        .isEqualTo(words);
  }

  @Test
  void suggestedCommandNamesTheSameDirectory() throws IOException, InterruptedException {
    String folder = directory.resolve("Ada's $HOME *").toString();

    assertThat(run("ca", "issue", "a", "--dir", folder)).isEqualTo(1);
    assertThat(readByShell(err.split("`", -1)[1]))
        .containsExactly("cusinart", "ca", "init", "--dir", folder);
  }

  private List<String> readByShell(String line) throws IOException, InterruptedException {
    Process shell =
        new ProcessBuilder("sh", "-c", "printf '%s\\0' " + line)
            .directory(directory.toFile())
            .start();
    String printed = new String(shell.getInputStream().readAllBytes(), UTF_8);
    assertThat(shell.waitFor()).isZero();
    return List.of(printed.substring(0, printed.length() - 1).split("\0", -1));
  }
}
