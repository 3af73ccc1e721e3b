package io.cusinart.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigResolveOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Compares the commands, options and settings with their lists in {@code api}. */
final class ReleasedNamesTest {

  @Test
  void commandsAndOptionsAreRecorded() throws Exception {
    var root = new CommandLine(new Main());
    Object commands =
        ReflectionSupport.tryToReadFieldValue(Main.class.getDeclaredField("SUBCOMMANDS"), null)
            .get();
    ((List<?>) requireNonNull(commands)).forEach(root::addSubcommand);
    var lines = new TreeSet<String>();

    addCommand("cusinart", root.getCommandSpec(), lines);

    NameList.of("commands.txt").check(lines);
  }

  /** The line of a command has its required arguments, so a further one is no mere addition. */
  private static void addCommand(String name, CommandSpec command, Set<String> lines) {
    List<String> required =
        command.args().stream()
            .filter(ArgSpec::required)
            .map(each -> namesOf(each).getFirst())
            .sorted()
            .toList();
    lines.add(required.isEmpty() ? name : name + " requires " + required);
    for (ArgSpec argument : command.args()) {
      for (String each : namesOf(argument)) {
        lines.add(
            "%s %s takes %s%s".formatted(name, each, argument.arity(), describeDefault(argument)));
        if (argument.isOption() && argument.isMultiValue()) {
          lines.add("%s %s repeats".formatted(name, each));
        }
        Optional.ofNullable(argument.completionCandidates())
            .orElse(List.of())
            .forEach(value ->
                lines.add(
                    "%s %s accepts %s".formatted(name, each, value.toLowerCase(Locale.ROOT))));
      }
    }
    command
        .subcommands()
        .forEach((word, each) -> addCommand(name + " " + word, each.getCommandSpec(), lines));
  }

  private static List<String> namesOf(ArgSpec argument) {
    return argument instanceof OptionSpec option
        ? List.of(option.names())
        : List.of("#" + ((PositionalParamSpec) argument).index());
  }

  private static String describeDefault(ArgSpec argument) {
    String value = argument.defaultValueString();
    return Set.of("null", "false", "", "[]", "{}").contains(value) ? "" : ", default " + value;
  }

  /** Reads the files themselves, so that no system property or variable changes a default. */
  @Test
  void settingsAndTheirDefaultsAreRecorded() throws IOException {
    Path starter = Path.of("../spring-boot-starter/src/main/resources/reference.conf");
    Config defaults =
        ConfigFactory.parseResources("reference.conf")
            .withFallback(ConfigFactory.parseFile(starter.toFile()))
            .resolve(ConfigResolveOptions.noSystem().setAllowUnresolved(true))
            .getConfig("cusinart");

    NameList.of("settings.txt")
        .check(
            defaults.entrySet().stream()
                .map(each ->
                    each.getKey() + " = " + each.getValue().render(ConfigRenderOptions.concise()))
                .collect(Collectors.toSet()));
  }

  @Test
  void removedNameFailsAndStaysInItsList(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("names.txt"), "kept\nremoved\n");

    assertThatThrownBy(() -> new NameList(file, false).check(Set.of("kept", "new")))
        .hasMessageContaining("[\"removed\"]");
    assertThat(file).hasContent("kept\nremoved\n");
  }

  @Test
  void recordingDropsANameThatDoesNotAppearAndAddsANewOne(@TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("names.txt"), "kept\nremoved\n");

    new NameList(file, true).awaitAndCheck(() -> Set.of("new", "kept"), Duration.ofMillis(200));

    assertThat(file).hasContent("kept\nnew\n");
  }
}
