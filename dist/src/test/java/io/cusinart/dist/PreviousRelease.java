package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * A checkout of the release that {@code api/previous-release.txt} names, with its archive and its
 * compiled tests. Immutable.
 */
record PreviousRelease(Path checkout) {

  /** Builds the release from the git history, unless its build is cached. */
  static PreviousRelease build(Path scratch) throws IOException, InterruptedException {
    String name = Files.readString(Path.of("../api/previous-release.txt")).strip();
    Path output = scratch.resolve("build.out");
    Path errors = scratch.resolve("build.err");
    Process build =
        new ProcessBuilder("timeout", "30m", "../.ci/build-release", name)
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile())
            .start();
    assertThat(build.waitFor()).as("%s", Files.readString(errors)).isZero();
    return new PreviousRelease(Path.of(Files.readString(output).strip()));
  }

  /** Returns the unpacked archive. */
  Path home() {
    return checkout.resolve("archive");
  }

  /**
   * Returns the class path of a module's tests, with today's jars in place of those of the release.
   * It omits the modules that these tests did not have, whose plugins would start in their nodes.
   */
  List<Path> testClassPath(String module, Path todaysHome) throws IOException {
    Path target = checkout.resolve(module).resolve("target");
    List<Path> dependencies =
        Stream.of(Files.readString(target.resolve("test-class-path.txt")).strip().split(":", -1))
            .map(Path::of)
            .toList();
    var used = new HashSet<>(List.of(module));
    dependencies.forEach(jar -> used.add(artifactOf(jar)));

    var path = new ArrayList<>(List.of(target.resolve("test-classes")));
    try (Stream<Path> jars = Files.list(todaysHome.resolve("lib"))) {
      jars.filter(jar -> !isModule(jar) || used.contains(artifactOf(jar)))
          .sorted()
          .forEach(path::add);
    }
    // The archive has neither the testkit nor JUnit.
    path.add(Path.of("../runtime-testkit/target/classes").toRealPath());
    Stream.of(System.getProperty("java.class.path", "").split(":", -1))
        .map(Path::of)
        .filter(entry -> artifactOf(entry).matches("junit-.*|test-classes"))
        .forEach(path::add);
    List<String> replaced = path.stream().map(PreviousRelease::artifactOf).toList();
    dependencies.stream()
        .filter(jar ->
            isModule(jar)
                ? jar.toString().endsWith("-tests.jar")
                : !replaced.contains(artifactOf(jar)))
        .forEach(path::add);
    return path;
  }

  private boolean isModule(Path jar) {
    return Files.exists(checkout.resolve(artifactOf(jar)).resolve("pom.xml"));
  }

  private static String artifactOf(Path jar) {
    return String.valueOf(jar.getFileName()).replaceFirst("-[0-9].*", "");
  }
}
