package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the tutorial in a copy of the checkout, with a Maven repository of its own: edits the
 * program as the page says, runs its commands in a shell, and expects their output.
 */
@Tag("long")
@Timeout(1200)
@EnabledOnOs(OS.LINUX)
final class TutorialIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(8);

  /** A Java block, or a command with its output. */
  private static final Pattern STEP =
      Pattern.compile(
          "(?m)^```java\\n(?<code>[^`]*)|^\\$ (?<command>.*)\\n(?<output>(?:[^$`].*\\n)*)");

  /** The copy gets the jars of this build, so that its launcher does not compile them again. */
  private static final String COPY_CHECKOUT =
      """
      tar -c -C "$CHECKOUT" --exclude=target --exclude=.git --exclude='./cusinart-*' . | tar -x
      mkdir cli/target
      cp -r "$CHECKOUT"/cli/target/{lib,cusinart-cli.jar} cli/target
      touch cli/target/.built
      source .ci/functions.sh
      create_repository ../repository
      """;

  private final Path directory;
  private final List<Command> started = new ArrayList<>();

  /** The top-level declarations of the program, by their first lines. */
  private final Map<String, String> declarations = new LinkedHashMap<>();

  TutorialIT(@TempDir Path directory) {
    this.directory = directory;
  }

  private record Command(String line, Process process, Path log) {

    String output() throws IOException {
      return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    MatchResult awaitOutput(String regex) throws IOException {
      Pattern pattern = Pattern.compile(regex);
      await(line)
          .atMost(TIMEOUT)
          .until(() -> !process.isAlive() || pattern.matcher(output()).find());
      assertThat(output()).as(line).containsPattern(pattern);
      return pattern.matcher(output()).results().findFirst().orElseThrow();
    }

    void awaitLines(String expected) throws IOException {
      for (String each : expected.lines().toList()) {
        var _ = awaitOutput("(?m)^" + Pattern.quote(each).replace("…", "\\E.*\\Q") + "$");
      }
    }

    void awaitSuccess(String expected) throws IOException {
      await(line).atMost(TIMEOUT).until(() -> !process.isAlive());
      assertThat(process.exitValue()).as("%s printed %s", line, output()).isZero();
      awaitLines(expected);
    }
  }

  @Test
  void commandsOfTheTutorialPrintWhatItShows() throws IOException {
    List<MatchResult> steps =
        STEP.matcher(Files.readString(Path.of("../docs/guide/first-steps.md"))).results().toList();
    assertThat(steps).hasSizeGreaterThan(15);
    start(COPY_CHECKOUT).awaitSuccess("");
    Command up = start(steps.getFirst().group("command"));
    up.awaitLines(steps.getFirst().group("output"));

    var remaining = new ArrayList<>(steps.subList(1, steps.size()));
    while (!remaining.isEmpty()) {
      MatchResult step = remaining.removeFirst();
      if (step.group("code") != null) {
        edit(step.group("code"));
      } else if (!remaining.isEmpty() && remaining.getFirst().group().startsWith("$ kill")) {
        String pid = up.awaitOutput("node-2 is up .*pid (\\d+)").group(1);
        Command job = start(step.group("command"));
        job.awaitLines("[node-2] block …");
        run(remaining.removeFirst().group("command").replace("PID", pid), "");
        job.awaitSuccess(step.group("output"));
      } else {
        run(step.group("command"), step.group("output"));
      }
    }
  }

  /** Adds the declarations of a block to the program, in place of their earlier versions. */
  private void edit(String code) throws IOException {
    Pattern.compile("\\n\\n(?=\\S)")
        .splitAsStream(code)
        .forEach(each -> declarations.put(each.lines().findFirst().orElseThrow(), each));
    Files.write(directory.resolve("primes/Primes.java"), declarations.values());
  }

  /** Runs a command. One that only observes the cluster is repeated until it shows the output. */
  private void run(String line, String expected) throws IOException {
    if (line.matches("\\./cusinart (events|status)")) {
      await(line)
          .atMost(UpProcess.TIMEOUT)
          .pollInSameThread()
          .untilAsserted(() -> start(line).awaitSuccess(expected));
    } else {
      start(line).awaitSuccess(expected);
    }
  }

  private Command start(String line) throws IOException {
    Path log = directory.resolve(started.size() + ".log");
    var builder =
        new ProcessBuilder("bash", "-ec", line)
            .directory(Files.createDirectories(directory.resolve("clone")).toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.startsWith("CUSINART_"));
    // A training in the background would outlive the test.
    environment.put("CUSINART_TRAINING", "off");
    environment.put("CHECKOUT", Path.of("..").toRealPath().toString());
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("XDG_STATE_HOME", directory.resolve("state").toString());
    environment.put("XDG_CONFIG_HOME", directory.resolve("config").toString());
    environment.merge(
        "MAVEN_OPTS", " -Dmaven.repo.local=" + directory.resolve("repository"), String::concat);
    started.add(new Command(line, builder.start(), log));
    return started.getLast();
  }

  @AfterEach
  void killProcesses() {
    for (Process process :
        started.stream().map(Command::process).filter(Process::isAlive).toList()) {
      List<ProcessHandle> children = process.descendants().toList();
      var _ = process.destroyForcibly().onExit().join();
      children.forEach(ProcessHandle::destroyForcibly);
      await().atMost(TIMEOUT).until(() -> children.stream().noneMatch(ProcessHandle::isAlive));
    }
  }
}
