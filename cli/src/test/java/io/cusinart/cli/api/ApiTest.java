package io.cusinart.cli.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.kvs.store.KeyScan;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails the build on a change of the API that the directory {@code api} does not record. */
final class ApiTest {

  private static final Path DIRECTORY = Path.of("..", "api");
  private static final Path SIGNATURES = DIRECTORY.resolve("signatures.txt");
  private static final String INDENT = "  ";

  /** The messages of protocols, which may gain cases. Programs only use or read some of them. */
  private static final Pattern PROTOCOLS =
      Pattern.compile(".*\\.(Operation|OperatorReply)(\\$.*)?");

  /** The API of the starter. The command does not depend on that module, which needs Spring. */
  private static final Path STARTER =
      Path.of("../spring-boot-starter/src/main/java/io/cusinart/spring");

  private static URLClassLoader withStarter;

  @BeforeAll
  static void compileStarter(@TempDir Path classes) throws IOException {
    var arguments = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
    try (Stream<Path> files = Files.list(STARTER)) {
      files.filter(Files::isRegularFile).map(Path::toString).forEach(arguments::add);
    }
    var compiler = ToolProvider.findFirst("javac").orElseThrow();
    assertThat(compiler.run(System.out, System.err, arguments.toArray(String[]::new))).isZero();
    withStarter =
        new URLClassLoader(new URL[] {classes.toUri().toURL()}, ApiTest.class.getClassLoader());
  }

  @AfterAll
  static void closeLoader() throws IOException {
    withStarter.close();
  }

  /** Returns the top-level types of the API, which are listed by their source files. */
  private static List<Class<?>> declared() throws IOException {
    return Files.readAllLines(DIRECTORY.resolve("types.txt")).stream()
        .<Class<?>>map(file -> load(file.replace(".java", "").replace('/', '.')))
        .toList();
  }

  private static Class<?> load(String name) {
    try {
      return Class.forName(name, false, withStarter);
    } catch (ClassNotFoundException missing) {
      throw new AssertionError(name + " is in types.txt, but does not exist", missing);
    }
  }

  private static Map<String, Set<String>> readSignatures() throws IOException {
    var byType = new TreeMap<String, Set<String>>();
    Set<String> lines = new TreeSet<>();
    for (String line : Files.readAllLines(SIGNATURES)) {
      if (line.startsWith(INDENT)) {
        lines.add(line.strip());
      } else {
        lines = byType.computeIfAbsent(line, _ -> new TreeSet<>());
      }
    }
    return byType;
  }

  private static String format(Map<String, Set<String>> signatures) {
    var text = new StringBuilder();
    signatures.forEach((type, lines) -> {
      text.append(type).append('\n');
      lines.forEach(line -> text.append(INDENT).append(line).append('\n'));
    });
    return text.toString();
  }

  @Test
  void apiIsCompatibleWithItsRecordedSignatures() throws IOException {
    var current = new TreeMap<String, Set<String>>();
    declared().stream()
        .flatMap(Signatures::withNested)
        .forEach(type -> current.put(type.getName(), Signatures.of(type)));
    if (Boolean.getBoolean("api.write")) {
      Files.writeString(SIGNATURES, format(current));
    }
    Map<String, Set<String>> recorded = readSignatures();

    var breaks = new ArrayList<String>();
    recorded.forEach((type, lines) ->
        Signatures.incompatibilities(lines, current.getOrDefault(type, Set.of())).stream()
            .filter(change -> !(PROTOCOLS.matcher(type).matches() && change.startsWith("added")))
            .forEach(change -> breaks.add(type + ": " + change)));
    assertThat(breaks)
        .as("incompatible changes of the API; see \"The API\" in CONTRIBUTING.md")
        .isEmpty();
    assertThat(recorded.equals(current))
        .as("the API has compatible additions; -Dapi.write=true records them")
        .isTrue();
  }

  @Test
  void signaturesOfTheApiUseOnlyTypesOfTheApi() throws IOException {
    List<Class<?>> declared = declared();

    // Programs use only KeyScan.Page; the methods of KeyScan itself are for the store's own code.
    assertThat(
            declared.stream()
                .flatMap(Signatures::withNested)
                .filter(type -> type != KeyScan.class)
                .flatMap(Signatures::usedBy)
                .distinct())
        .isSubsetOf(declared);
    assertThat(declared).noneMatch(type -> type.getName().contains(".internal."));
  }

  interface Before {
    int size();

    void clear();
  }

  interface WithDefault {
    int size();

    default void clear() {}

    default boolean isEmpty() {
      return size() == 0;
    }
  }

  interface Changed {
    long size();

    void clear();

    boolean isEmpty();
  }

  @Test
  void changedOrNewAbstractMethodIsIncompatibleAndADefaultMethodIsNot() {
    Set<String> before = Signatures.of(Before.class);

    assertThat(Signatures.incompatibilities(before, Signatures.of(WithDefault.class))).isEmpty();
    assertThat(Signatures.incompatibilities(before, Signatures.of(Changed.class)))
        .contains("removed or changed: size(): int", "added: ! isEmpty(): boolean");
  }
}
