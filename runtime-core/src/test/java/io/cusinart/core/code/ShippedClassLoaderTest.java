package io.cusinart.core.code;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.core.LogRecorder;
import io.cusinart.core.code.environment.BuildEnvironment;
import io.cusinart.core.program.ProgramEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ForkJoinPool;
import javax.imageio.ImageIO;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests that the JDK's registries and threads see the build whose code is running. */
final class ShippedClassLoaderTest {

  private static final String CLASS_PATH = System.getProperty("java.class.path");

  private static final String SOURCE =
      """
      package app;
      public class App implements java.util.concurrent.Callable<Object> {
        public Object call() throws Exception { BODY }
        public static class Plugin extends javax.imageio.spi.ImageReaderSpi {
          public Plugin() { names = new String[] {"shipped"}; }
          public boolean canDecodeInput(Object source) { return false; }
          public javax.imageio.ImageReader createReaderInstance(Object extension) { return null; }
          public String getDescription(java.util.Locale locale) { return ""; }
        }
      }
      """;

  @RegisterExtension final LogRecorder log = new LogRecorder("app.shipped");

  /** Compiles a jar with a class that has this body, and with files given as NAME=CONTENT. */
  static Path jar(Path parent, String body, String... files) throws IOException {
    Path folder = Files.createTempDirectory(parent, "classes");
    Path source = Files.writeString(folder.resolve("App.java"), SOURCE.replace("BODY", body));
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(
                    null,
                    null,
                    null,
                    "-proc:none",
                    "-cp",
                    CLASS_PATH,
                    "-d",
                    "" + folder,
                    "" + source))
        .isZero();
    Files.createDirectories(folder.resolve("META-INF/services"));
    Files.createDirectories(folder.resolve("org/apache/pekko/actor"));
    for (String each : files) {
      Files.writeString(folder.resolve(each.split("=", 2)[0]), each.split("=", 2)[1]);
    }
    return Files.write(
        Files.createTempFile(parent, "app", ".jar"),
        ClassFolder.pack(ClassFolder.read(folder, 1 << 20)));
  }

  private static ShippedClassLoader load(Path jar) throws IOException {
    return new ShippedClassLoader(
        List.of(jar),
        ClassLoader.getSystemClassLoader(),
        Set.of(),
        new BuildEnvironment(ProgramEnvironment.EMPTY));
  }

  static Callable<?> appOf(ClassLoader loader) throws ReflectiveOperationException {
    return (Callable<?>) loader.loadClass("app.App").getConstructor().newInstance();
  }

  @Test
  void threadOfTheCommonPoolHasTheLoaderOfTheCodeThatItRuns(@TempDir Path directory)
      throws Exception {
    String body =
        """
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(context);
        return context;
        """;
    Path jar = jar(directory, body);

    try (var pool = new ForkJoinPool(1, new CommonPoolThreads(), null, false);
        var first = load(jar);
        var second = load(jar)) {
      assertThat(pool.submit(appOf(first)).get()).isSameAs(first);
      assertThat(pool.submit(appOf(second)).get()).isSameAs(second);
    }
  }

  @Test
  void imagePluginIsRegisteredWhileItsBuildIsLoaded(@TempDir Path directory) throws IOException {
    String service = "META-INF/services/javax.imageio.spi.ImageReaderSpi=app.App$Plugin";
    assertThat(ImageIO.getReaderFormatNames()).doesNotContain("shipped");

    try (var build = load(jar(directory, "return 0;", service))) {
      JdkRegistries.register(build);
      assertThat(ImageIO.getReaderFormatNames()).contains("shipped");

      JdkRegistries.deregisterImagePlugins(build);
      assertThat(ImageIO.getReaderFormatNames()).doesNotContain("shipped");
    }
  }

  @Test
  void rewrittenCallsWorkInBranchesAndKeepFilesOfOtherDirectories(@TempDir Path directory)
      throws Exception {
    String body =
        """
        var files = new java.util.ArrayList<java.io.File>();
        for (java.io.File parent : new java.io.File[] {null, new java.io.File("DIRECTORY")}) {
          Thread hook = new Thread();
          try {
            Runtime.getRuntime().addShutdownHook(hook);
            files.add(parent == null ? java.io.File.createTempFile("app", "") : java.io.File.createTempFile("app", "", parent));
          } finally {
            if (!Runtime.getRuntime().removeShutdownHook(hook)) throw new AssertionError();
          }
        }
        return files;
        """;

    try (var build = load(jar(directory, body.replace("DIRECTORY", "" + directory)))) {
      var files = new ArrayList<Path>();
      ((List<?>) appOf(build).call()).forEach(each -> files.add(Path.of(each.toString())));
      build.resources().deleteFiles();

      assertThat(files.getFirst()).doesNotExist();
      assertThat(files.getLast()).exists();
      assertThat(build.resources().takeHooks()).isEmpty();
    }
  }

  @Test
  void buildCannotReconfigureOrStopTheLoggingOfTheNode(@TempDir Path directory) throws Exception {
    String body =
        """
        class Facade {
          static org.slf4j.ILoggerFactory factory() { return org.slf4j.LoggerFactory.getILoggerFactory(); }
        }
        var context = (ch.qos.logback.classic.LoggerContext) org.slf4j.LoggerFactory.getILoggerFactory();
        context.reset();
        context.getLogger("app.shipped").setLevel(ch.qos.logback.classic.Level.OFF);
        var logger = (ch.qos.logback.classic.Logger) org.slf4j.LoggerFactory.getLogger("app.shipped");
        logger.setLevel(ch.qos.logback.classic.Level.OFF);
        logger.detachAndStopAllAppenders();
        logger.getLoggerContext().stop();
        ((ch.qos.logback.classic.LoggerContext) Facade.factory()).stop();
        logger.error("of the logger");
        Facade.factory().getLogger("app.shipped").error("of the factory");
        return logger.getLoggerContext() == context;
        """;

    try (var build = load(jar(directory, body))) {
      assertThat(appOf(build).call()).isEqualTo(true);
      build.logging().close();
    }
    LoggerFactory.getLogger("app.shipped").error("of the node");

    assertThat(log.lines()).containsExactly("of the logger", "of the factory", "of the node");
  }

  @Test
  void buildsConfigureTheirOwnLoggersUntilTheyEnd(@TempDir Path directory) throws Exception {
    String body =
        """
        var context = (ch.qos.logback.classic.LoggerContext) org.slf4j.LoggerFactory.getILoggerFactory();
        var file = new ch.qos.logback.classic.joran.JoranConfigurator();
        file.setContext(context);
        file.doConfigure(new java.io.ByteArrayInputStream(
            "<configuration><logger name='shop.file' level='TRACE'/></configuration>".getBytes()));
        if (!org.slf4j.LoggerFactory.getLogger("shop.file").isTraceEnabled()) return null;
        var lines = new ch.qos.logback.core.read.ListAppender<ch.qos.logback.classic.spi.ILoggingEvent>();
        lines.start();
        for (String name : new String[] {"shop", "ROOT", "io", "io.cusinart.core"}) {
          context.getLogger(name).addAppender(lines);
        }
        var logger = (ch.qos.logback.classic.Logger) org.slf4j.LoggerFactory.getLogger("shop");
        logger.setLevel(ch.qos.logback.classic.Level.DEBUG);
        logger.setAdditive(false);
        return lines.list;
        """;
    Path jar = jar(directory, body);
    var shop = (Logger) LoggerFactory.getLogger("shop");
    shop.setLevel(Level.ERROR);

    try (var first = load(jar);
        var second = load(jar)) {
      Object ofFirst = appOf(first).call();
      Object ofSecond = appOf(second).call();
      LoggerFactory.getLogger(getClass()).error("of the node");
      shop.debug("both");
      first.logging().close();
      shop.debug("one");
      second.logging().close();

      assertThat(ofFirst).hasToString("[[DEBUG] both]");
      assertThat(ofSecond).hasToString("[[DEBUG] both, [DEBUG] one]");
    }
    assertThat(LoggerSettings.of(shop)).isEqualTo(new LoggerSettings(Level.ERROR, true, List.of()));
  }

  @Test
  void twoBuildsLoadOneNativeLibrary(@TempDir Path directory) throws Exception {
    Path library =
        Files.copy(
            Path.of(
                System.getProperty("sun.boot.library.path"), System.mapLibraryName("syslookup")),
            directory.resolve(System.mapLibraryName("own")));
    Path jar = jar(directory, "System.load(\"" + library + "\"); return true;");

    try (var first = load(jar);
        var second = load(jar)) {
      assertThat(appOf(first).call()).isEqualTo(true);
      assertThat(appOf(second).call()).isEqualTo(true);
      second.resources().deleteFiles();
    }
  }

  @Test
  void buildWithItsOwnPekkoGetsNoPekkoSettingsOfTheNode(@TempDir Path directory)
      throws IOException {
    Path jar =
        jar(
            directory,
            "return 0;",
            "org/apache/pekko/actor/ActorSystem.class=",
            "reference.conf=pekko.version=1");

    try (var build = load(jar)) {
      Config defaults = ConfigFactory.defaultReference(build);

      assertThat(defaults.getObject("pekko").unwrapped())
          .containsEntry("version", 1)
          .doesNotContainKey("actor");
      assertThat(defaults.getString("cusinart.code.shipping")).isEqualTo("off");
    }
  }
}
