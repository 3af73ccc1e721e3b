package io.cusinart.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.cusinart.api.internal.ControlCharacters;
import io.cusinart.cli.terminal.Terminals;

/**
 * The default logging configuration: warnings and errors go to stderr; {@code
 * -Dcusinart.log.level=INFO} adds the activity of the node.
 *
 * <p>This is code rather than a {@code logback.xml}, because reading such a file takes a tenth of
 * the run time of a short command. A file on the class path, or the one of {@code
 * -Dlogback.configurationFile}, replaces this configuration.
 */
@ConfiguratorRank(StandardLogging.AFTER_FILES)
public final class StandardLogging extends ContextAwareBase implements Configurator {

  static final int AFTER_FILES = ConfiguratorRank.NOMINAL - 1;

  /** The property that marks a context as configured by this class. */
  private static final String IN_USE = StandardLogging.class.getName();

  private static final String APPENDER = "stderr";

  private static final String PATTERN =
      "%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{20} %msg%entries%n";

  @Override
  public ExecutionStatus configure(LoggerContext logging) {
    logging.getLogger("org.apache.pekko").setLevel(level("cusinart.pekko.log.level", Level.ERROR));
    // On macOS, Netty misses a native library for a resolver that Cusinart does not use.
    logging.getLogger("io.netty.resolver.dns.DnsServerAddressStreamProviders").setLevel(Level.OFF);
    boolean json = "json".equalsIgnoreCase(System.getProperty(LogSettings.FORMAT));
    logging.putProperty(IN_USE, "true");
    logging.addTurboFilter(new TaskLogFilter());
    apply(new LogSettings(json, level(LogSettings.LEVEL, Level.WARN)), logging);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  private static Level level(String property, Level defaultLevel) {
    return Level.toLevel(System.getProperty(property), defaultLevel);
  }

  /** Tests if this class has configured a context, and no file of Logback. */
  static boolean isInUse(LoggerContext logging) {
    return logging.getProperty(IN_USE) != null;
  }

  /** Sets format and level, unless a file of Logback has replaced this configuration. */
  public static void apply(LogSettings settings, LoggerContext logging) {
    if (isInUse(logging)) {
      Logger root = logging.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
      root.setLevel(settings.level());
      root.detachAppender(APPENDER);
      root.addAppender(
          stderr(logging, settings.json() ? new JsonLogEncoder() : textEncoder(logging)));
    }
  }

  private static Encoder<ILoggingEvent> textEncoder(LoggerContext logging) {
    var layout =
        new PatternLayout() {
          @Override
          public String doLayout(ILoggingEvent event) {
            return ControlCharacters.maskInLines(super.doLayout(event));
          }
        };
    layout.setContext(logging);
    layout.getInstanceConverterMap().put("entries", MdcConverter::new);
    layout.setPattern(PATTERN);
    layout.start();
    var encoder = new LayoutWrappingEncoder<ILoggingEvent>();
    encoder.setLayout(layout);
    encoder.setCharset(Terminals.readable(System.err.charset()));
    return encoder;
  }

  private static ConsoleAppender<ILoggingEvent> stderr(
      LoggerContext logging, Encoder<ILoggingEvent> encoder) {
    encoder.setContext(logging);
    encoder.start();
    var appender = new ConsoleAppender<ILoggingEvent>();
    appender.setContext(logging);
    appender.setName(APPENDER);
    appender.setTarget("System.err");
    appender.setEncoder(encoder);
    appender.start();
    return appender;
  }
}
