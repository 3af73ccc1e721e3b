package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.dist.Installation.Started;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@link HotCode} in the JVMs of the archive, and expects what it prints under {@code java}.
 * These JVMs must keep their default options, whereas most other tests turn off the optimizing
 * compiler.
 */
@Tag("long")
final class HotCodeIT {

  private static final String UP_AT = " is up at ([0-9.:]+)";

  private final Map<String, String> reports = new LinkedHashMap<>();
  private Installation installation;

  @BeforeEach
  void install(@TempDir Path directory) throws IOException {
    installation = new Installation(directory);
    String source = Files.readString(Path.of("src/test/java/io/cusinart/dist/HotCode.java"));
    Files.writeString(
        installation.work().resolve("HotCode.java"), source.replaceFirst("package .*;", ""));
    installation.exec("chmod", "644", "HotCode.java").awaitExit(0);
  }

  @AfterEach
  void killProcesses() throws IOException {
    installation.close();
  }

  @Test
  void optimizedTasksReturnWhatPlainJavaReturns() throws IOException {
    submit("a task under up", "--at " + startUp(), "task");
    submit("a task under node", "--at " + startNode(), "task");

    assertReportsEqualThatOfPlainJava();
  }

  @Test
  void optimizedTasksAndProgramsWithAotCachesReturnWhatPlainJavaReturns() throws IOException {
    installation.cusinart(Map.of("CUSINART_TRAINING", "foreground"), "--version").awaitExit(0);
    String up = startUp();

    submit("a task under up", "--at " + up, "task");
    submit("main on a worker", "--in-cluster --at " + up, "main");
    submit("main under submit", "--local --at " + up, "main");
    submit("a task under node", "--at " + startNode(), "task");

    assertReportsEqualThatOfPlainJava();
  }

  private String startUp() throws IOException {
    return installation.cusinart("up --nodes 1 --no-dashboard").awaitOutput(UP_AT).group(1);
  }

  private String startNode() throws IOException {
    var shipping = Map.of("CUSINART_OPTS", "-Dcusinart.code.shipping=true");
    return installation.cusinart(shipping, "node --name a --port 0").awaitOutput(UP_AT).group(1);
  }

  private void submit(String place, String options, String argument) throws IOException {
    String command = "submit %s HotCode.java %s".formatted(options, argument);
    Started program = installation.cusinart(command);
    reports.put(place, reportOf(program));
    assertThat(program.awaitOutput("traced (\\w+)").group(1)).as(place).isEqualTo("true");
  }

  private void assertReportsEqualThatOfPlainJava() throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String jars = installation.home().resolve("lib") + "/*";
    String expected = reportOf(installation.exec(java, "-cp", jars, "HotCode.java", "main"));

    assertThat(expected).contains("key=correct horse ba");
    assertThat(reports).allSatisfy((_, report) -> assertThat(report).isEqualTo(expected));
  }

  private static String reportOf(Started program) throws IOException {
    program.awaitExit(0);
    return program.awaitOutput("report \\{.*}").group();
  }
}
