package io.cusinart.cli.submit;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs clients with the JDK's own commands and without Cusinart's flags, against one worker. */
@Tag("cluster")
@Tag("slow")
@Timeout(600)
final class PlainJavaIT {

  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir private Path directory;
  @AutoClose private final Cusinart worker = startWorker();

  private static Cusinart startWorker() {
    Config config =
        ConfigFactory.parseString("cusinart.code.shipping = on")
            .withFallback(ReferenceConf.load("cusinart"));
    return Cusinart.start(
        NodeSettings.defaults(),
        Extensions.NONE.withPlugins(PluginOptions.DEFAULT.withConfig(config)));
  }

  private void write(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(
        file, text.replace("ADDRESS", worker.self().address()), StandardCharsets.ISO_8859_1);
  }

  private String run(String tool, String... arguments) throws IOException, InterruptedException {
    var command =
        new ArrayList<>(
            List.of(
                "" + Path.of(System.getProperty("java.home"), "bin", tool),
                "--class-path",
                CLASS_PATH));
    command.addAll(List.of(arguments));
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      int _ = process.waitFor();
      return Files.readString(output);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  private void writeSourceTree() throws IOException {
    write(
        "src/a/b/App.java",
        """
        package a.b;
        import io.cusinart.api.*;
        import java.util.*;
        public class App {
          public static void main(String[] args) throws Exception {
            try (var client = io.cusinart.core.Cusinart.connect("ADDRESS")) {
              var engine = client.engine();
              DistributedComputation<Object, String> task = (in, _) -> c.Helper.describe(in);
              IO.println(engine.submit(task, 1).join());
              IO.println("length " + engine.submit((String s, TaskContext _) -> s + s, "x".repeat(100_000)).join().length());
              Object late = Class.forName(args[0]).getConstructor().newInstance();
              IO.println(engine.mapAll(task, List.of(late)));
            }
          }
        }
        """);
    write(
        "src/c/Helper.java",
        """
        package c;
        @Mark public class Helper {
          public static String describe(Object in) throws Exception {
            return in + " " + (int) 'é' + " " + Class.forName("c.Plugin").getName()
                + " " + Helper.class.getAnnotations()[0]
                + " " + new String(Helper.class.getResourceAsStream("word.txt").readAllBytes())
                + " " + Helper.class.getClassLoader().resources("c/Unused.class").count();
          }
        }
        """);
    write(
        "src/c/Mark.java",
        "package c; import java.lang.annotation.*; @Retention(RetentionPolicy.RUNTIME) @interface Mark {}");
    write("src/c/Plugin.java", "package c; class Plugin {}");
    write("src/c/Late.java", "package c; public record Late() {}");
    write("src/c/Unused.java", "does not compile");
    write("src/c/word.txt", "word");
  }

  @Test
  void aSourceFileShipsWhatItsTasksUseWithoutWarningsOfTheJvm() throws Exception {
    writeSourceTree();

    assertThat(
            run(
                "java",
                "-XX:TieredStopAtLevel=1",
                "-Xlog:class+load:file=classes.log",
                "-Dfile.encoding=ISO-8859-1",
                "./src/a/b/App.java",
                "c.Late"))
        .contains("1 233 c.Plugin @c.Mark() word 0", "length 200000", "[Late[] 233")
        .doesNotContain("WARNING:");
    assertThat(Files.readAllLines(directory.resolve("classes.log")))
        .filteredOn(line -> line.contains("databind.ObjectMapper "))
        .as("the mapper delays each start; -XX:LogClassLoadingCauseFor shows who loads it")
        .isEmpty();
  }

  @Test
  @Tag("long")
  void eachRunOfACompactSourceFileUsesItsEditedHelper() throws Exception {
    write(
        "App.java",
        """
        void main() {
          try (var client = io.cusinart.core.Cusinart.connect("ADDRESS")) {
            IO.println("version " + client.engine().submit((_, _) -> Helper.version(), 0).join());
          }
        }
        """);
    for (int version = 1; version <= 2; version++) {
      write(
          "Helper.java", "class Helper { static int version() { return %s; } }".formatted(version));

      assertThat(run("java", "-XX:TieredStopAtLevel=1", "App.java")).contains("version " + version);
    }
  }

  @Test
  @Tag("long")
  void aLambdaOfJShellIsRefusedWithTheReason() throws Exception {
    write(
        "session.jsh",
        """
        var client = io.cusinart.core.Cusinart.connect("ADDRESS");
        client.engine().submit((in, task) -> in, 0).join();
        client.close();
        /exit
        """);

    assertThat(
            run(
                "jshell",
                "--execution=jdi:launch(true),timeout(300000)",
                "-J-XX:TieredStopAtLevel=1",
                "-J-Djava.util.prefs.userRoot=.",
                "-R-XX:TieredStopAtLevel=1",
                "session.jsh"))
        .contains("workers cannot load the classes and lambdas of JShell");
  }
}
