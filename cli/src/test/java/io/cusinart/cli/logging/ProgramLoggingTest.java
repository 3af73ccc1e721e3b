package io.cusinart.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProgramLoggingTest {
  private final LoggerContext logging = new LoggerContext();

  @BeforeEach
  void configure() {
    new StandardLogging().configure(logging);
  }

  @Test
  void programLogsFromInfoAndTheRuntimeDoesNot() {
    ProgramLogging.enable(logging, null);

    assertThat(logging.getLogger("shop.Main").isInfoEnabled()).isTrue();
    assertThat(logging.getLogger("shop.Main").isDebugEnabled()).isFalse();
    assertThat(logging.getLogger("io.cusinart.core.Cusinart").isInfoEnabled()).isFalse();
    assertThat(logging.getLogger("org.apache.pekko.actor").isWarnEnabled()).isFalse();
  }

  @Test
  void configurationOfTheProgramLeavesTheRuntimeQuiet(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("logback.xml"),
            "<configuration><root level='DEBUG'/></configuration>");

    ProgramLogging.enable(logging, file.toUri().toURL());

    assertThat(logging.getLogger("shop.Main").isDebugEnabled()).isTrue();
    assertThat(logging.getLogger("io.cusinart.core.Cusinart").isInfoEnabled()).isFalse();
  }
}
