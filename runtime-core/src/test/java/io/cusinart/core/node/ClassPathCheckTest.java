package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The checks of the class path. {@code examples/run} meets them with real builds. */
final class ClassPathCheckTest {

  private static final ClassLoader WITHOUT_LIBRARIES = ClassLoader.getPlatformClassLoader();

  @Test
  void missingPekkoVersionNamesTheCureForFatJars() {
    assertThatThrownBy(() -> ClassPathCheck.requireReference(WITHOUT_LIBRARIES))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("pekko.version", "AppendingTransformer for reference.conf");
  }

  @Test
  void classPathWithoutNetty42IsRefusedWithThePropertyToSet() {
    assertThatThrownBy(() -> ClassPathCheck.requireNetty(WITHOUT_LIBRARIES))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("cusinart-bom", "netty.version");
  }

  @Test
  void nettyVersionsAreComparedByTheirNumbers() {
    assertThat(ClassPathCheck.isBelowFloor("4.1.130.Final")).isTrue();
    assertThat(ClassPathCheck.isBelowFloor("4.2.9.Final")).isTrue();
    assertThat(ClassPathCheck.isBelowFloor("4.2.100.Final")).isFalse();
    assertThat(ClassPathCheck.isBelowFloor("unknown")).isFalse();
  }

  private static Optional<String> checkPekko(String actor, String cluster) {
    return ClassPathCheck.checkPekko(
        new TreeMap<>(Map.of("pekko-actor", actor, "pekko-cluster", cluster)));
  }

  /** Fails after an upgrade of Pekko, until the check names the new version. */
  @Test
  void pekkoOfThisBuildIsTheTestedOne() {
    SortedMap<String, String> versions = PekkoVersions.of(getClass().getClassLoader());

    assertThat(versions).containsKeys("pekko-actor", "pekko-cluster", "pekko-remote");
    assertThat(ClassPathCheck.checkPekko(versions)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1.7.0, 1.7.0", "1.7.12, 1.7.12", "1.7.1-RC1, 1.7.0", "1.7.0, unknown"})
  void patchVersionsAndUnknownVersionsOfPekkoAreAccepted(String actor, String cluster) {
    assertThat(checkPekko(actor, cluster)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.8.0", "1.10.2"})
  void laterMinorVersionOfPekkoCausesAWarning(String version) {
    assertThat(checkPekko(version, version)).contains("pekko-actor " + version);
  }

  @ParameterizedTest
  @CsvSource({
    "1.6.0, 1.6.0, pekko-actor 1.6.0",
    "2.0.0-M1, 2.0.0-M1, pekko-actor 2.0.0-M1",
    "2.7.0, 2.7.0, pekko-actor 2.7.0",
    "1.7.0, 1.1.5, pekko-actor 1.7.0 and pekko-cluster 1.1.5",
    "1.8.0, 1.7.0, pekko-actor 1.8.0 and pekko-cluster 1.7.0"
  })
  void olderOrMixedPekkoOrAnotherMajorVersionIsRefused(String actor, String cluster, String found) {
    assertThatThrownBy(() -> checkPekko(actor, cluster))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("must be 1.7.x", "has " + found + ";", "cusinart-bom");
  }

  @Test
  void actorModuleThatLacksClassesOfALaterPatchVersionIsRefused() {
    assertThatThrownBy(() -> checkPekko("1.7.0", "1.7.1"))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("pekko-cluster 1.7.1 needs pekko-actor 1.7.1");
  }

  private static URL module(Path directory, String name, String version) throws IOException {
    Path root = directory.resolve(name + "-" + version);
    Files.writeString(
        Files.createDirectories(root.resolve("META-INF")).resolve("MANIFEST.MF"),
        "Implementation-Title: %s%nImplementation-Version: %s%n".formatted(name, version));
    return root.toUri().toURL();
  }

  @Test
  void versionsAreThoseOfAFatJarAndOfTheFirstJarOfEachUsedModule(@TempDir Path directory)
      throws IOException {
    Files.writeString(directory.resolve("version.conf"), "pekko.version = \"1.6.0\"");
    URL[] classPath = {
      directory.toUri().toURL(),
      module(directory, "pekko-stream", "1.1.5"),
      module(directory, "pekko-stream", "1.7.0"),
      module(directory, "pekko-http", "1.3.0")
    };

    try (var loader = new URLClassLoader(classPath, WITHOUT_LIBRARIES)) {
      assertThat(PekkoVersions.of(loader))
          .isEqualTo(Map.of("pekko-actor", "1.6.0", "pekko-stream", "1.1.5"));
    }
  }
}
