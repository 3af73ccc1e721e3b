package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The launcher's search for a JDK, in the layouts of common installers. The absolute paths of the
 * script are moved into a temporary directory, so that it finds no Java of this machine.
 */
@Tag("cluster")
final class JavaSearchTest {
  private static final String KEG = "opt/homebrew/opt/openjdk@25";
  private static final String BUNDLE = "libexec/openjdk.jdk/Contents/Home";

  private final Map<String, String> environment = new HashMap<>();
  private Path root;

  @BeforeEach
  void createSystem(@TempDir Path directory) throws IOException {
    root = directory.toRealPath();
    Path programs = Files.createDirectories(root.resolve("usr/bin"));
    for (String name : List.of("env", "readlink", "sed", "sort")) {
      Files.createSymbolicLink(
          programs.resolve(name),
          Stream.of(System.getenv("PATH").split(":", -1))
              .map(folder -> Path.of(folder, name))
              .filter(Files::isExecutable)
              .findFirst()
              .orElseThrow());
    }
    Files.writeString(
        root.resolve("launcher.sh"),
        Files.readString(Path.of("../dist/files/libexec/launcher.sh"))
            .replaceAll("(?<=[ ,{-])/(usr|opt|home|Library)\\b", root + "/$1"));
    environment.put("PATH", programs.toString());
    environment.put("HOME", root.resolve("a user").toString());
  }

  private void writeProgram(String path, String commands) throws IOException {
    Path file = root.resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + commands + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private String install(String path, String version) throws IOException {
    Path home = root.resolve(path);
    writeProgram(path + "/bin/java", "echo '    java.home = %s' >&2".formatted(home));
    writeProgram(path + "/bin/javac", "");
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    return home.toString();
  }

  private String installKeg(String keg, String inner) throws IOException {
    String home = install(keg + "/" + inner, "25.0.1");
    Path links = Files.createDirectory(root.resolve(keg + "/bin"));
    Files.createSymbolicLink(links.resolve("java"), Path.of("..", inner, "bin/java"));
    return home;
  }

  private void writeShim(String home) throws IOException {
    writeProgram("usr/bin/java", "exec '%s/bin/java' \"$@\"".formatted(home));
  }

  /** Returns the home that the launcher chooses, or its message. */
  private String search() throws IOException {
    var builder =
        new ProcessBuilder(
            "bash",
            "-c",
            "set -euo pipefail; . ./launcher.sh; require_java javac 'a JDK'; echo \"$jdk\"");
    builder.environment().clear();
    builder.environment().putAll(environment);
    builder.environment().put("LANG", "C.UTF-8");
    Process shell = builder.directory(root.toFile()).redirectErrorStream(true).start();
    return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
  }

  @Test
  void realJdkBehindAShimIsFoundWhateverTheOptionsOfTheUser() throws IOException {
    install("a user/.asdf/installs/java/other", "25");
    writeShim(System.getProperty("java.home"));
    environment.put("JAVA_TOOL_OPTIONS", "-javaagent:missing.jar");

    assertThat(search()).isEqualTo(System.getProperty("java.home"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a user/.asdf/installs/java/temurin-25",
        "a user/.jenv/versions/25",
        "a user/.local/share/mise/installs/java/25/Contents/Home",
        "a user/.sdkman/candidates/java/25-tem",
        "Library/Java/JavaVirtualMachines/temurin-25.jdk/Contents/Home"
      })
  void installedJdkIsFoundIfAnOlderOneIsSelected(String path) throws IOException {
    writeShim(install("old", "21.0.9"));
    String home = install(path, "25.0.1");

    assertThat(search()).isEqualTo(home);
  }

  @ParameterizedTest
  @CsvSource({
    KEG + "," + BUNDLE,
    "usr/local/opt/openjdk," + BUNDLE,
    "home/linuxbrew/.linuxbrew/opt/openjdk@25,libexec"
  })
  void jdkOfHomebrewIsFoundWithoutStartingTheStubOfMacos(String keg, String inner)
      throws IOException {
    writeProgram("usr/libexec/java_home", "exit 1");
    writeProgram("usr/bin/java", ": >dialog; exit 1");
    String home = installKeg(keg, inner);

    assertThat(search()).isEqualTo(home);
    assertThat(root.resolve("dialog")).doesNotExist();
  }

  @Test
  void javaHomeMayBeAPrefixOfHomebrew() throws IOException {
    installKeg(KEG, BUNDLE);
    String home = installKeg("chosen", BUNDLE);
    environment.put("JAVA_HOME", root.resolve("chosen").toString());

    assertThat(search()).isEqualTo(home);
  }

  @Test
  void jdkOfTheSystemIsPreferredToAShim() throws IOException {
    writeShim(install("selected", "26"));
    String home = install("usr/lib/jvm/25", "25");

    assertThat(search()).isEqualTo(home);
  }

  @Test
  void failureNamesTheNewestJavaAndACommandOfThisSystem() throws IOException {
    install("usr/lib/jvm/8", "1.8.0_402");
    String home = install("selected", "21.0.9");
    writeShim(home);
    writeProgram("usr/bin/brew", "");

    assertThat(search())
        .hasLineCount(1)
        .contains("needs a JDK 25 or newer but found Java 21.0.9 in " + home + ";")
        .endsWith(": brew install openjdk@25");
  }

  @Test
  void failureSaysThatAJreHasNoCompiler() throws IOException {
    Files.delete(Path.of(install("usr/lib/jvm/25", "25.0.1"), "bin/javac"));

    assertThat(search()).contains("found Java 25.0.1 without javac in ");
  }

  @Test
  void shimWithoutAVersionIsNoJava() throws IOException {
    writeProgram("usr/bin/java", "echo 'No version is set' >&2; exit 126");

    assertThat(search()).hasLineCount(1).contains("found no Java;").endsWith("sdk install java");
  }
}
