package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks size limits in the sources of all modules. Code that exceeded a limit when it was
 * introduced is listed with its size and a reason. It must not grow, and when it shrinks its entry
 * must be lowered or removed, so the lists only get shorter.
 */
@Tag("slow")
final class SizesTest {

  private static final int MAX_METHOD_LINES = 50;
  private static final int MAX_MAIN_FILE_LINES = 400;
  private static final int MAX_TEST_FILE_LINES = 500;
  private static final int MAX_PARAMETERS = 6;
  private static final int MAX_COMPONENTS = 8;
  private static final int MAX_PUBLIC_TYPES = 25;

  /** The accepted size of code beyond a limit, with the reason. */
  private record Exemption(int size, String reason) {}

  private static final Map<String, Exemption> LARGE_RECORDS =
      Map.of(
          "io.cusinart.core.health.LoadReport",
          new Exemption(12, "one reading of one node, flat because it rides on every other result"),
          "io.cusinart.core.protocol.Request.RunTask",
          new Exemption(11, "its components are the fields that older nodes read"),
          "io.cusinart.sharding.replication.ShardStatus",
          new Exemption(9, "its components are the fields of the JSON that operators read"),
          "io.cusinart.process.JavaCommand",
          new Exemption(9, "how a child JVM is started; only its own with-methods spell it out"));

  private static final Map<String, Exemption> LARGE_CONSTRUCTORS =
      Map.of(
          "io.cusinart.core.protocol.Request.RunTask.<init>",
          new Exemption(10, "the record's own constructor until it got an eleventh component"),
          "io.cusinart.core.settings.TransportSettings.<init>",
          new Exemption(7, "the record's own constructor until it got an eighth component"));

  private static final Map<String, Exemption> LARGE_PACKAGES =
      Map.of(
          "io.cusinart.api.",
          new Exemption(
              29, "the types of ExecutionEngine's methods, which programs import together"),
          "io.cusinart.core.services.",
          new Exemption(26, "the parts of KernelServices"));

  private static SourceMeasure main;
  private static SourceMeasure tests;

  @BeforeAll
  static void readAllSources() throws IOException {
    main = SourceMeasure.of(sources("main"));
    tests = SourceMeasure.of(sources("test"));
  }

  private static List<Path> sources(String kind) throws IOException {
    try (Stream<Path> modules = Files.list(Golden.root())) {
      return modules
          .map(module -> module.resolve("src").resolve(kind).resolve("java"))
          .filter(Files::isDirectory)
          .sorted()
          .toList();
    }
  }

  /** Returns one line for each size that is neither within the limit nor equal to its exemption. */
  private static List<String> violations(
      Map<String, Integer> sizes, int limit, Map<String, Exemption> exemptions) {
    var violations = new ArrayList<String>();
    sizes.forEach((name, size) -> {
      Exemption exemption = exemptions.get(name);
      if (exemption == null && size > limit) {
        violations.add("%s is %d, the limit is %d".formatted(name, size, limit));
      } else if (exemption != null && size > exemption.size()) {
        violations.add("%s has grown from %d to %d".formatted(name, exemption.size(), size));
      } else if (exemption != null && size < exemption.size()) {
        violations.add("%s has shrunk to %d: change or drop its exemption".formatted(name, size));
      }
    });
    exemptions.keySet().stream()
        .filter(name -> !sizes.containsKey(name))
        .map(name -> name + " no longer exists: drop its exemption")
        .forEach(violations::add);
    return violations;
  }

  private static Map<String, Integer> maximums(
      Map<String, Integer> one, Map<String, Integer> other) {
    var maximums = new TreeMap<>(one);
    other.forEach((name, size) -> maximums.merge(name, size, Math::max));
    return maximums;
  }

  @Test
  void everyModuleIsMeasured() throws IOException {
    assertThat(sources("main")).hasSizeGreaterThanOrEqualTo(5);
    assertThat(main.methodLines).hasSizeGreaterThan(300);
    assertThat(tests.methodLines).hasSizeGreaterThan(100);
  }

  @Test
  void methodsHaveAtMostFiftyLines() {
    assertThat(
            violations(maximums(main.methodLines, tests.methodLines), MAX_METHOD_LINES, Map.of()))
        .isEmpty();
  }

  @Test
  void mainFilesHaveAtMost400LinesOfCodeAndTestFiles500() {
    assertThat(violations(main.fileLines, MAX_MAIN_FILE_LINES, Map.of())).isEmpty();
    assertThat(violations(tests.fileLines, MAX_TEST_FILE_LINES, Map.of())).isEmpty();
  }

  @Test
  void methodsHaveAtMostSixParameters() {
    assertThat(
            violations(
                maximums(main.parameters, tests.parameters), MAX_PARAMETERS, LARGE_CONSTRUCTORS))
        .isEmpty();
  }

  @Test
  void recordsHaveAtMostEightComponents() {
    assertThat(
            violations(maximums(main.components, tests.components), MAX_COMPONENTS, LARGE_RECORDS))
        .isEmpty();
  }

  @Test
  void packagesHaveAtMost25PublicTypes() {
    assertThat(violations(main.publicTypes, MAX_PUBLIC_TYPES, LARGE_PACKAGES)).isEmpty();
  }

  /** The three files call the serialization methods of users' classes, and parse no stream. */
  @Test
  void noModuleUsesJavaSerialization() {
    assertThat(main.names.get("ObjectInputStream")).containsExactly("SerialInput.java");
    assertThat(main.names.get("ObjectOutputStream")).containsExactly("SerialOutput.java");
    assertThat(main.names.get("Externalizable")).containsExactly("SerialMethods.java");
  }

  @Test
  void exemptionAppliesToOneSizeOnly() {
    var exempted = Map.of("a", new Exemption(9, "test"), "gone", new Exemption(9, "test"));

    assertThat(violations(Map.of("a", 9, "b", 8), 8, exempted))
        .containsExactly("gone no longer exists: drop its exemption");
    assertThat(violations(Map.of("a", 10, "gone", 9), 8, exempted))
        .containsExactly("a has grown from 9 to 10");
    assertThat(violations(Map.of("a", 8, "gone", 9), 8, exempted))
        .containsExactly("a has shrunk to 8: change or drop its exemption");
    assertThat(violations(Map.of("b", 9), 8, Map.of())).containsExactly("b is 9, the limit is 8");
  }

  @Test
  void sourceMeasureCountsLinesParametersAndComponents(@TempDir Path scratch) throws IOException {
    var measure =
        SourceMeasure.ofText(
            scratch,
            "Big.java",
            """
            package p;

            import java.util.List;

            /**
             * Neither comments, imports nor blank lines count.
             */
            public class Big {
              record Pair(int a, int b) {
                static int made;
                Pair(int a, int b) {
                  this.a = a;
                  this.b = b;
                }
              }
              void three(int a, int b, int c) {
                // A comment does not lengthen its method.

                /* but this line does */ java.io.ObjectInputStream in = null;
              }
            }
            """);

    assertThat(measure.fileLines).containsEntry("Big.java", 13);
    assertThat(measure.components).containsEntry("p.Big.Pair", 2);
    assertThat(measure.methodLines)
        .containsEntry("p.Big.Pair.<init>", 4)
        .containsEntry("p.Big.three", 3);
    assertThat(measure.parameters).containsOnly(Map.entry("p.Big.three", 3));
    assertThat(measure.publicTypes).containsEntry("p.", 1);
    assertThat(measure.names).containsKey("ObjectInputStream");
  }
}
