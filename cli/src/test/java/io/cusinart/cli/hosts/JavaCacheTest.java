package io.cusinart.cli.hosts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Packs directories that have the layout of a Java. {@code BorrowedHostsIT} runs a real one. */
@Tag("cluster")
@EnabledOnOs(OS.LINUX)
final class JavaCacheTest {

  private static final String LOADER = "/lib/ld-linux-aarch64.so.1";
  private static final String PROGRAM = "\177ELF\0\0" + LOADER + "\0libjli.so\0";

  @TempDir private Path directory;

  private JavaCache cache() {
    return new JavaCache(
        directory.resolve("cache"), directory.resolve("jdk"), new ProgressReporter(_ -> {}));
  }

  private Path write(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text, ISO_8859_1);
  }

  private void writeJava(String program, int version) throws IOException {
    write("jdk/bin/java", program);
    write("jdk/release", "JAVA_VERSION=\"" + version + ".0.1\"\n");
    write("jdk/lib/src.zip", "sources");
  }

  private String archiveOf(String program, int version) throws IOException, InterruptedException {
    writeJava(program, version);
    LocalTool.run(directory, List.of("tar", "-czf", "jdk.tar.gz", "jdk"));
    return directory.resolve("jdk.tar.gz").toString();
  }

  private Path unpack(Path packed) throws IOException, InterruptedException {
    Path home = Files.createDirectory(directory.resolve("host"));
    LocalTool.run(home, List.of("tar", "-xzf", packed.toString()));
    return home;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void javaIsSentAsItIsIfJlinkIsMissingOrFails(boolean hasJlink) throws Exception {
    writeJava(PROGRAM, 25);
    Files.createSymbolicLink(directory.resolve("jdk/lib/cacerts"), write("etc/cacerts", "trusted"));
    Files.createSymbolicLink(directory.resolve("jdk/lib/dangling"), directory.resolve("missing"));
    if (hasJlink) {
      Files.setPosixFilePermissions(
          write("jdk/bin/jlink", "#!/bin/sh\nexit 1\n"),
          PosixFilePermissions.fromString("rwx------"));
    }

    JavaRuntime own = cache().own();
    Path home = unpack(cache().fileOf(own));

    assertThat(own.loader()).isEqualTo(LOADER);
    assertThat(home.resolve("bin/java")).exists();
    assertThat(home.resolve("lib/cacerts")).hasContent("trusted");
    assertThat(Files.isSymbolicLink(home.resolve("lib/cacerts"))).isFalse();
    assertThat(home.resolve("lib/src.zip")).doesNotExist();
  }

  @Test
  void runtimeIsMadeOnceForEachJava() throws Exception {
    writeJava(PROGRAM, 25);
    JavaRuntime first = cache().own();
    var _ = cache().fileOf(first);
    write("jdk/lib/later", "");
    assertThat(unpack(cache().fileOf(cache().own())).resolve("lib/later")).doesNotExist();

    writeJava(PROGRAM, 26);
    assertThat(cache().own().id()).isNotEqualTo(first.id());
  }

  @Test
  void archiveHasThePlatformOfItsProgramsAndLosesItsTopDirectory() throws Exception {
    JavaRuntime runtime = cache().addIfPresent(archiveOf(PROGRAM, 25)).orElseThrow();
    assertThat(runtime.loader()).isEqualTo(LOADER);
    assertThat(unpack(cache().fileOf(runtime)).resolve("bin/java")).exists();
  }

  @Test
  void unsuitableArchivesAreRefused() {
    assertThatThrownBy(() -> cache().addIfPresent(archiveOf(PROGRAM, 21)))
        .hasMessageEndingWith("has Java 21, but nodes need 25 or newer");
    assertThatThrownBy(() -> cache().addIfPresent(archiveOf("a program of macOS", 25)))
        .hasMessageContaining("has no Java for Linux");
    assertThatThrownBy(() -> cache().addIfPresent(write("jdk.zip", "PK".repeat(1024)).toString()))
        .hasMessageContaining("cannot be unpacked");
    assertThat(directory.resolve("cache")).isEmptyDirectory();
  }

  @Test
  void changedTrustStoreReplacesTheOneThatJlinkWrites() throws Exception {
    writeJava(PROGRAM, 25);
    write("jdk/lib/security/cacerts", "public");
    LocalTool.run(directory, List.of("cp", "-r", "jdk", "released"));
    Files.setPosixFilePermissions(
        write("jdk/bin/jlink", "#!/bin/sh\ncp -r \"${0%/*}/../../released\" runtime\n"),
        PosixFilePermissions.fromString("rwx------"));
    var _ = cache().fileOf(cache().own());

    write("jdk/lib/security/cacerts", "public and company");
    Path home = unpack(cache().fileOf(cache().own()));

    assertThat(home.resolve("bin/jlink")).doesNotExist();
    assertThat(home.resolve("lib/security/cacerts")).hasContent("public and company");
  }
}
