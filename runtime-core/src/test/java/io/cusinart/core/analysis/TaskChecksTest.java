package io.cusinart.core.analysis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.cusinart.core.analysis.TaskChecks.Copies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Checks the programs in the resources of the folder {@code analysis}. */
final class TaskChecksTest {

  private static TaskChecks checks(boolean shipped, Map<String, String> passed) {
    return new TaskChecks(
        new CaptureCheck(_ -> "unchanged"), new StaticCheck(() -> shipped, passed));
  }

  private static TaskChecks ofShippedProgram() {
    return checks(true, Map.of());
  }

  @AfterEach
  void clearProperties() {
    List.of("wrong.vat", "right.mode").forEach(System::clearProperty);
  }

  @TestFactory
  Stream<DynamicTest> wrongJobIsRefusedWithItsVariableAndLine(@TempDir Path folder)
      throws IOException {
    var cases = CompiledCases.compile("Wrong", folder);
    return cases.names().stream().map(name -> dynamicTest(name, () -> assertRefused(cases, name)));
  }

  private static void assertRefused(CompiledCases cases, String name)
      throws ReflectiveOperationException {
    String mark = "// " + name + ": ";
    List<String> lines = cases.lines();
    int index =
        IntStream.range(0, lines.size())
            .filter(i -> lines.get(i).contains(mark))
            .findFirst()
            .orElseThrow();
    String quoted = lines.get(index).substring(lines.get(index).indexOf(mark) + mark.length());

    assertThat(ofShippedProgram().findMistake(cases.create(name), Copies.SEVERAL))
        .as(name)
        .contains(quoted + " at Wrong.java:" + (index + 1) + ",");
  }

  @TestFactory
  Stream<DynamicTest> correctJobIsReadAndAccepted(@TempDir Path folder) throws IOException {
    var cases = CompiledCases.compile("Right", folder);
    return cases.names().stream().map(name -> dynamicTest(name, () -> assertAccepted(cases, name)));
  }

  private static void assertAccepted(CompiledCases cases, String name)
      throws ReflectiveOperationException {
    Object function = cases.create(name);

    assertThat(CodeSummary.of(function)).as(name).isNotSameAs(CodeSummary.UNREADABLE);
    assertThat(ofShippedProgram().findMistake(function, Copies.SEVERAL)).as(name).isNull();
  }

  @Test
  void refusalsDependOnTheSubmitterAndTheNumberOfTasks(@TempDir Path folder) throws Exception {
    var cases = CompiledCases.compile("Wrong", folder);
    TaskChecks checks = ofShippedProgram();
    Object dice = cases.create("dice");

    assertThat(checks(false, Map.of()).findMistake(cases.create("staticInAMethod"), Copies.ONE))
        .isNull();
    assertThat(
            checks(true, Map.of("wrong.vat", "7"))
                .findMistake(cases.create("property"), Copies.ONE))
        .isNull();
    assertThat(
            checks(true, Map.of("wrong.vat", "19"))
                .findMistake(cases.create("property"), Copies.ONE))
        .isNotNull();
    assertThat(checks.findMistake(cases.create("list"), Copies.ONE)).isNotNull();
    assertThat(checks.findMistake(cases.create("ids"), Copies.ONE)).isNull();
    assertThat(checks.findMistake(dice, Copies.ONE)).isNull();
    assertThat(checks.findMistake(cases.create("dice"), Copies.ONE)).isNull();
    assertThat(checks.findMistake(dice, Copies.ONE)).contains("repeat the same random numbers");
  }

  private static String classWithALimit(String packageName, String name) {
    return "package %s; public class %s { public static int limit; public static int get() { return limit; } }"
        .formatted(packageName, name);
  }

  @Test
  void librariesInTheProgramsJarAreNotFollowed(@TempDir Path folder) throws Exception {
    String program =
        """
        package com.shop.app;
        import io.cusinart.api.DistributedComputation;
        public class App {
          public static DistributedComputation<Integer, Integer> ofLibraries() {
            org.search.Query.limit = com.shop.shaded.json.Parser.limit = 9;
            return (n, _) -> org.search.Query.get() + com.shop.shaded.json.Parser.get();
          }
          public static DistributedComputation<Integer, Integer> ofProgram() {
            com.shop.rules.Rules.limit = 9;
            return (n, _) -> com.shop.rules.Rules.get();
          }
        }\
        """;
    Path classes = Files.createDirectory(folder.resolve("classes"));
    CompiledCases.compileTo(
        classes,
        Files.writeString(folder.resolve("App.java"), program),
        Files.writeString(folder.resolve("Query.java"), classWithALimit("org.search", "Query")),
        Files.writeString(
            folder.resolve("Parser.java"), classWithALimit("com.shop.shaded.json", "Parser")),
        Files.writeString(
            folder.resolve("Rules.java"), classWithALimit("com.shop.rules", "Rules")));
    Path jar = folder.resolve("app.jar");
    assertThat(
            ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(System.out, System.err, "cf", "" + jar, "-C", "" + classes, "."))
        .isZero();
    var cases = new CompiledCases(CompiledCases.load(jar, "com.shop.app.App"), List.of());

    assertThat(ofShippedProgram().findMistake(cases.create("ofLibraries"), Copies.ONE)).isNull();
    assertThat(ofShippedProgram().findMistake(cases.create("ofProgram"), Copies.ONE))
        .contains("Rules.limit");
  }

  @TestFactory
  Stream<DynamicTest> onlyATableThatNothingChangesIsShared(@TempDir Path folder)
      throws IOException {
    var cases = CompiledCases.compile("Tables", folder);
    return cases.names().stream()
        .map(name ->
            dynamicTest(
                name,
                () ->
                    assertThat(QueriedTables.find(cases.create(name), _ -> false, _ -> true))
                        .as(name)
                        .hasSize(name.startsWith("shared") ? 1 : 0)));
  }
}
