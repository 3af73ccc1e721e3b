package io.cusinart.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class HostRequirementsTest {

  private final HostRequirements requirements =
      new HostRequirements(
          new TreeMap<>(Map.of(7000, "node.port", 6379, "kvs.port")),
          "r1",
          80L << 20,
          List.of("ours", "retired"),
          new JavaPolicy(
              HostPaths.NONE,
              false,
              Optional.empty(),
              new JavaRuntime("java-1", "/lib/ld-x86.so")));

  /**
   * Returns the problems of a suitable host in which these facts differ; an empty one is missing.
   */
  private List<String> problemsWith(Map<String, String> changes) {
    var facts =
        new HashMap<>(
            Map.of(
                "system",
                "Linux",
                "java",
                "/jdk",
                "directory-writable",
                "yes",
                "directory",
                "/d",
                "shared",
                "/s",
                "shared-writable",
                "yes",
                "shared-free-kib",
                "409600",
                "time",
                "1005",
                "listening",
                "22"));
    facts.putAll(changes);
    List<String> lines =
        Stream.concat(
                Stream.of("Welcome to ada"),
                facts.entrySet().stream()
                    .map(each -> ("fact " + each.getKey() + " " + each.getValue()).strip()))
            .toList();
    return requirements.problemsOf(
        HostFacts.parse(lines, Instant.ofEpochSecond(1000), Instant.ofEpochSecond(1050)));
  }

  @Test
  void slowReplyAndPortsOfTheOwnNodeAreNoProblem() {
    assertThat(problemsWith(Map.of("listening", "22 7000", "ports", "7000", "authority", "ours")))
        .isEmpty();
  }

  @Test
  void eachProblemHasOneLine() {
    assertThat(
            problemsWith(
                Map.of(
                    "java",
                    "",
                    "lacks",
                    "tar",
                    "authority",
                    "theirs",
                    "shared-free-kib",
                    "102400",
                    "time",
                    "900",
                    "listening",
                    "6379 7000",
                    "ports",
                    "7000")))
        .satisfiesExactly(
            line -> assertThat(line).contains("no Java 25"),
            line -> assertThat(line).contains("install tar"),
            line -> assertThat(line).contains("another authority"),
            line -> assertThat(line).contains("100 MiB free, but needs 400 MiB"),
            line -> assertThat(line).contains("100 s behind"),
            line -> assertThat(line).contains("port 6379 (kvs.port);"));
  }

  @Test
  void directoryMayHaveALongPath() {
    assertThat(problemsWith(Map.of("directory", "/" + "d".repeat(200)))).isEmpty();
  }

  @Test
  void installedReleaseNeedsLittleSpace() {
    assertThat(problemsWith(Map.of("shared-free-kib", "1024", "installed", "r0 r1"))).isEmpty();
  }

  @Test
  void runtimeNeedsSpaceInTheHomeAndTheNodeInItsDirectory() {
    assertThat(problemsWith(Map.of("java", "", "loaders", "/lib/ld-x86.so")))
        .containsExactly("/s has 400 MiB free, but needs 656 MiB; free some space");
    assertThat(problemsWith(Map.of("directory-free-kib", "1024")))
        .containsExactly("/d has 1 MiB free, but needs 64 MiB; free some space");
  }

  @Test
  void retiredAuthorityIsNoProblem() {
    assertThat(problemsWith(Map.of("authority", "retired"))).isEmpty();
  }

  @Test
  void otherSystemHidesTheProblemsThatFollowFromIt() {
    assertThat(problemsWith(Map.of("system", "Darwin", "java", "")))
        .containsExactly("a node needs Linux, but the system is [Darwin]");
  }

  @Test
  void limitedProgramIsAProblemOnlyIfAStepUsesIt() {
    assertThat(problemsWith(Map.of("limited", "sha256sum setsid")))
        .singleElement()
        .asString()
        .contains("(sha256sum, setsid)", "coreutils");
    assertThat(problemsWith(Map.of("limited", "setsid", "systemd", "yes"))).isEmpty();
    assertThat(problemsWith(Map.of("limited", "flock", "lacks", "flock"))).hasSize(1);
  }
}
