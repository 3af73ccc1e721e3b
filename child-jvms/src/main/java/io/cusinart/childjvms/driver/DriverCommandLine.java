package io.cusinart.childjvms.driver;

import static io.cusinart.childjvms.ArgumentFile.requireEncodable;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.ArgumentFile;
import io.cusinart.childjvms.CommandJvm;
import io.cusinart.childjvms.JvmTuning;
import io.cusinart.core.joining.client.ClientSettings;
import io.cusinart.core.settings.NodeSettings;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates the command of a driver, which is {@code cusinart submit --local} in a JVM like that of
 * its worker. Immutable.
 *
 * @param worker the settings of the worker
 */
record DriverCommandLine(NodeSettings worker, DriverSettings settings) {

  /**
   * Returns the command, after writing the values of {@code -D} to a file, because every user of
   * the machine can read a command line.
   *
   * @param jars the class path of the program
   * @param seeds the addresses of the workers that the driver asks to join
   * @param port the first of the driver's two ports; 0 for any free ones
   * @param optionsFile the file to create
   * @param restartLeft true if another attempt follows a failure
   * @throws RuntimeFailure.Invalid if a text cannot be passed to a process on this machine
   */
  ProcessBuilder create(
      ProgramLaunch launch,
      List<Path> jars,
      List<String> seeds,
      int port,
      Path optionsFile,
      boolean restartLeft)
      throws IOException {
    var fixed = new TreeMap<>(fixedProperties(seeds, port));
    if (restartLeft) {
      fixed.put(AttemptCleanup.PROPERTY, "true");
    }
    var own = new TreeMap<>(launch.properties());
    own.keySet().removeAll(fixed.keySet());
    var arguments = new ArrayList<>(List.of("submit", "--local"));
    CommandJvm.certificateOf(worker).ifPresent(directory -> arguments.add("--tls=" + directory));
    own.keySet().forEach(name -> arguments.add("-D" + name));
    launch.variables().keySet().forEach(name -> arguments.add("--env=" + name));
    jars.stream().skip(1).forEach(jar -> arguments.add("--lib=" + jar));
    if (!launch.taskOutput()) {
      arguments.add("--no-task-output");
    }
    arguments.add("--main=" + launch.mainClass());
    arguments.add(jars.getFirst().toString());
    arguments.addAll(launch.arguments());
    List<String> words =
        CommandJvm.create()
            .unwatched()
            .withClassPath(absoluteClassPath())
            .plusJvmArgs(JvmTuning.forDriver())
            .withAotCache()
            .plusJvmArgs("-Xmx" + (settings.maxHeapBytes() >> 20) + "m")
            .plusJvmArgs(definitions(launch.locale()))
            .plusJvmArgs(definitions(settings.inherited()))
            .plusJvmArgs(writeOptions(own, optionsFile))
            .plusJvmArgs(definitions(fixed))
            .withArgs(arguments)
            .commandLine();
    words.forEach(word -> requireEncodable(word, "an argument"));
    var command = new ProcessBuilder(words);
    command.environment().keySet().removeAll(CommandJvm.OPTION_VARIABLES);
    launch
        .variables()
        .forEach((name, value) -> {
          requireEncodable(name + value, "the variable " + name);
          command.environment().put(name, value);
        });
    return command;
  }

  /** Writes an argument file of the {@code java} command, and returns the options that use it. */
  private static List<String> writeOptions(Map<String, String> properties, Path file)
      throws IOException {
    if (properties.isEmpty()) {
      return List.of();
    }
    return List.of(
        ArgumentFile.write(properties, file), "-D" + DriverProtocol.OPTIONS_FILE + "=" + file);
  }

  /** Returns the properties that a program cannot change, because they depend on its worker. */
  private Map<String, String> fixedProperties(List<String> seeds, int port) {
    return Map.of(
        ClientSettings.DRIVER_OF,
        worker.name().value(),
        ClientSettings.ADDRESSES,
        String.join(",", seeds),
        "cusinart.node.bind",
        worker.bind(),
        "cusinart.node.host",
        worker.host(),
        "cusinart.node.port",
        Integer.toString(port),
        "cusinart.transport.actor-port",
        Integer.toString(port == 0 ? 0 : port + 1),
        "cusinart.tls.enabled",
        Boolean.toString(worker.kernel().tls().enabled()));
  }

  private static List<String> definitions(Map<String, String> properties) {
    return properties.entrySet().stream()
        .map(each -> "-D" + each.getKey() + "=" + each.getValue())
        .toList();
  }

  /** A driver has a working directory of its own. */
  private static String absoluteClassPath() {
    return Stream.of(System.getProperty("java.class.path", "").split(File.pathSeparator))
        .map(entry -> Path.of(entry).toAbsolutePath().toString())
        .collect(Collectors.joining(File.pathSeparator));
  }
}
