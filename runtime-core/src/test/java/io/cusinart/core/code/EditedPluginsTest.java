package io.cusinart.core.code;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.NodePlugin;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares builds with a worker whose plugin was compiled as {@code --lib} does. */
final class EditedPluginsTest {
  private static final String OPTIONS = "-g -parameters";

  private static final String SOURCE =
      """
      package shop;
      import io.cusinart.core.services.*;
      import java.util.function.*;
      public class App {
        static String main() { return "main"; }
        public static class Model {
          public int weight() { return 1001; }
        }
        public static class Quotes implements NodePlugin {
          private record Ask(String amount) {
            static class Deep { long limit = 1002; }
          }
          public void start(KernelServices node) {
            final int constant = 1003;
            Supplier<String> lambda = () -> "lambda" + constant;
            Object anonymous = new Object() { public String toString() { return "anonymous"; } };
            try {
              for (int i = 0; i < constant; i++) { System.out.println(lambda.get() + anonymous); }
            } catch (IllegalStateException failed) {
              System.out.println(new Ask("body"));
            }
          }
        }
      }
      """;

  private final Path directory;

  EditedPluginsTest(@TempDir Path directory) {
    this.directory = directory;
  }

  private Path compile(String source, String options) throws IOException {
    Path folder = Files.createTempDirectory(directory, "classes");
    Path file = Files.writeString(folder.resolve("App.java"), source);
    String[] arguments =
        Stream.concat(
                Stream.of(options.split(" ")),
                Stream.of(
                    "-proc:none",
                    "-cp",
                    System.getProperty("java.class.path"),
                    "-d",
                    "" + folder,
                    "" + file))
            .toArray(String[]::new);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    return folder;
  }

  private Optional<String> warningFor(Path classes) throws Exception {
    Path library = compile(SOURCE, OPTIONS);
    Path services = Files.createDirectories(library.resolve("META-INF/services"));
    Files.writeString(services.resolve(NodePlugin.class.getName()), "shop.App$Quotes");
    try (var node =
            new URLClassLoader(
                BuildClassLoader.urlsOf(List.of(library)), NodePlugin.class.getClassLoader());
        var build = new BuildClassLoader(List.of(classes), node, Set.of())) {
      return EditedPlugins.describe(build, List.of(node.loadClass("shop.App$Model")));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "\"body\", \"edited\", Quotes",
    "\"lambda\", \"edited\", Quotes",
    "\"anonymous\", \"edited\", Quotes",
    "1002, 7, Quotes",
    "1003, 7, Quotes",
    "i = 0, i = 1, Quotes",
    "IllegalStateException, RuntimeException, Quotes",
    "1001, 7, Model"
  })
  void editNamesThePluginOrTheTypeThatItProvides(String old, String edit, String name)
      throws Exception {
    assertThat(warningFor(compile(SOURCE.replace(old, edit), OPTIONS)))
        .get()
        .asString()
        .contains("another version of [shop.App$" + name + "] than");
  }

  @ParameterizedTest
  @ValueSource(strings = {OPTIONS, "-g", "-g:source,lines", "-g:none"})
  void optionsOfTheCompilerAreNoEdit(String options) throws Exception {
    assertThat(warningFor(compile(SOURCE, options))).isEmpty();
  }

  @Test
  void editIsFoundInAClassThatWasCompiledWithOtherOptions() throws Exception {
    assertThat(warningFor(compile(SOURCE.replace("i = 0", "i = 1"), "-g:none"))).isPresent();
  }

  @Test
  void editAroundThePluginIsNoEditOfIt() throws Exception {
    String source = SOURCE.replace("return \"main\";", "// A comment.\nreturn \"edited\";");

    assertThat(warningFor(compile(source, OPTIONS))).isEmpty();
  }

  @Test
  void buildWithoutAReadableCopyOfThePluginCausesNoWarning() throws Exception {
    Path classes = compile("package shop; class App {}", OPTIONS);
    assertThat(warningFor(classes)).isEmpty();

    Files.writeString(classes.resolve("shop/App$Quotes.class"), "text");
    assertThat(warningFor(classes)).isEmpty();
  }
}
