package io.cusinart.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.ConsoleAppender;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.api.ContextPropagator;
import io.cusinart.core.protocol.context.MdcPropagator;
import io.cusinart.core.settings.ClusterToml;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.ServiceLoader;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

final class StandardLoggingTest {

  private final LoggerContext logging = new LoggerContext();

  @BeforeEach
  void addMdc() {
    logging.setMDCAdapter(new LogbackMDCAdapter());
  }

  @Test
  void nodesRestoreTheMdcOfTasks() {
    assertThat(ServiceLoader.load(ContextPropagator.class))
        .hasAtLeastOneElementOfType(MdcPropagator.class);
  }

  @Test
  void bothFormatsShowTheMdcExceptTheEntriesOfPekko() {
    new StandardLogging().configure(logging);
    var root = logging.getLogger(Logger.ROOT_LOGGER_NAME);
    var appender = (ConsoleAppender<ILoggingEvent>) root.getAppender("stderr");
    var event = new LoggingEvent("", root, Level.WARN, "gone", null, null);
    event.setMDCPropertyMap(Map.of("traceId", "a\nb", "message", "other", "pekkoSource", "c"));

    assertThat(new String(appender.getEncoder().encode(event), StandardCharsets.UTF_8).strip())
        .endsWith("gone message=other traceId=a b");
    assertThat(new String(new JsonLogEncoder().encode(event), StandardCharsets.UTF_8))
        .endsWith("\"message\":\"gone\",\"traceId\":\"a\\nb\"}\n");
  }

  @Test
  void textFormatMasksControlCharactersOfMessagesAndExceptions() {
    new StandardLogging().configure(logging);
    var root = logging.getLogger(Logger.ROOT_LOGGER_NAME);
    var appender = (ConsoleAppender<ILoggingEvent>) root.getAppender("stderr");
    var thrown = new IllegalStateException("\u001b[2J");
    var event = new LoggingEvent("", root, Level.WARN, "\u001b[31m", thrown, null);

    assertThat(new String(appender.getEncoder().encode(event), StandardCharsets.UTF_8))
        .contains("?[31m\n", "?[2J\n\tat ");
  }

  @Test
  void defaultLoggingIsRegisteredWithLogback() {
    assertThat(ServiceLoader.load(Configurator.class))
        .hasAtLeastOneElementOfType(StandardLogging.class);
  }

  @Test
  void warningsAndErrorsAreLoggedToStderr() {
    new StandardLogging().configure(logging);

    assertThat(logging.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("stderr")).isNotNull();
    assertThat(logging.getLogger("io.cusinart.core").getEffectiveLevel()).isEqualTo(Level.WARN);
    assertThat(logging.getLogger("org.apache.pekko.actor").getEffectiveLevel())
        .isEqualTo(Level.ERROR);
  }

  @Test
  void logLineBeginsWithDateAndTime() {
    new StandardLogging().configure(logging);
    var logger = logging.getLogger("io.cusinart.a");
    var appender =
        (ConsoleAppender<ILoggingEvent>)
            logging.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("stderr");
    var event = new LoggingEvent("", logger, Level.WARN, "gone", null, null);
    event.setInstant(Instant.parse("2026-03-29T12:00:00Z"));

    assertThat(new String(appender.getEncoder().encode(event), StandardCharsets.UTF_8))
        .matches("2026-03-\\d\\d \\d\\d:\\d\\d:00\\.000 WARN  io\\.cusinart\\.a gone\\R");
  }

  private static LogSettings settingsOf(String lines) {
    return ClusterToml.parse("cluster.toml", "[log]\n" + lines).of(LogSettings::from);
  }

  @Test
  void jsonFormatWritesAnEventWithItsStackTraceOnOneLine() throws IOException {
    new StandardLogging().configure(logging);
    StandardLogging.apply(settingsOf("format = 'JSON'\nlevel = 'info'"), logging);
    var root = logging.getLogger(Logger.ROOT_LOGGER_NAME);
    var appender = (ConsoleAppender<ILoggingEvent>) root.getAppender("stderr");
    var event =
        new LoggingEvent(
            "", root, Level.WARN, "[{}]", new IOException("full"), new Object[] {"\"ü\n"});

    String line = new String(appender.getEncoder().encode(event), StandardCharsets.UTF_8);

    var json = new ObjectMapper().readTree(line);
    assertThat(line).hasLineCount(1);
    assertThat(json.path("message").asText()).isEqualTo("[\"ü\n]");
    assertThat(json.path("stack_trace").asText()).startsWith("java.io.IOException: full");
    assertThat(root.getLevel()).isEqualTo(Level.INFO);
  }

  @Test
  void logSettingsLeaveAnotherLogbackConfigurationAlone() {
    StandardLogging.apply(settingsOf("format = 'json'"), logging);

    assertThat(logging.getLogger(Logger.ROOT_LOGGER_NAME).iteratorForAppenders()).isExhausted();
  }

  @Test
  void unknownLogFormatIsReportedWithItsLine() {
    assertThatThrownBy(() -> settingsOf("format = 'xml'"))
        .hasMessageContaining("cluster.toml:2: log.format must be text or json but is [xml]");
  }
}
