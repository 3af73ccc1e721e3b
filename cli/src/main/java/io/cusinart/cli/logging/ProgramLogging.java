package io.cusinart.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.util.StatusPrinter2;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.transport.security.AuditLog;
import java.net.URL;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logging of a process that runs a user's program. The program logs from INFO, or as its {@code
 * logback.xml} says, and the runtime keeps its own level. Stateless.
 */
public final class ProgramLogging {
  /** The loggers of the runtime and its libraries; Pekko's has a level already. */
  private static final List<String> RUNTIME_LOGGERS =
      List.of("io.cusinart", AuditLog.LOGGER, "io.micrometer", "io.netty", "io.vertx");

  private ProgramLogging() {}

  /**
   * Configures the logging of this JVM for the program of a class loader.
   *
   * @throws RuntimeFailure.Invalid if its {@code logback.xml} cannot be read
   */
  public static void enable(ClassLoader program) {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logging
        && StandardLogging.isInUse(logging)) {
      enable(logging, program.getResource("logback.xml"));
    }
  }

  static void enable(LoggerContext logging, @Nullable URL configuration) {
    var root = logging.getLogger(Logger.ROOT_LOGGER_NAME);
    Level ofRuntime = root.getLevel();
    RUNTIME_LOGGERS.forEach(name -> logging.getLogger(name).setLevel(ofRuntime));
    if (System.getProperty(LogSettings.LEVEL) == null) {
      root.setLevel(Level.INFO);
    }
    if (configuration != null) {
      root.detachAndStopAllAppenders();
      configure(logging, configuration);
    }
  }

  private static void configure(LoggerContext logging, URL configuration) {
    var configurator = new JoranConfigurator();
    configurator.setContext(logging);
    try {
      configurator.doConfigure(configuration);
    } catch (JoranException malformed) {
      throw new RuntimeFailure.Invalid(
          "the program's logback.xml cannot be read: " + malformed.getMessage());
    }
    new StatusPrinter2().printInCaseOfErrorsOrWarnings(logging);
  }
}
