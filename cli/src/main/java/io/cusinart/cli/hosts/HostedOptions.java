package io.cusinart.cli.hosts;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The options of {@code up --hosts} that apply to all nodes. A later run keeps those that it does
 * not repeat. Immutable.
 *
 * @param services the names of {@code --service}
 * @param jvm the arguments of the nodes' JVMs
 * @param libraries the absolute paths of {@code --lib}
 * @param settings the keys of {@code --config}, with their values in TOML
 */
record HostedOptions(
    List<String> services, List<String> jvm, List<String> libraries, Map<String, String> settings) {

  static final HostedOptions NONE = new HostedOptions(List.of(), List.of(), List.of(), Map.of());

  HostedOptions {
    services = services.stream().distinct().sorted().toList();
    jvm = List.copyOf(jvm);
    libraries = List.copyOf(libraries);
    settings = Map.copyOf(settings);
    for (String option : jvm) {
      if (!option.matches("-\\S+")) {
        throw new IllegalArgumentException(
            "with --hosts, a --jvm-option must begin with - and have no spaces, but is [%s]"
                .formatted(option));
      }
    }
  }

  /** Adds services. None is ever dropped, because that would take its data offline. */
  HostedOptions plusServices(List<String> more) {
    return new HostedOptions(
        Stream.concat(services.stream(), more.stream()).toList(), jvm, libraries, settings);
  }

  /** Replaces the heap and the other JVM options, each if the arguments have any. */
  HostedOptions withJvm(List<String> arguments) {
    Predicate<String> isHeap = option -> option.startsWith("-Xmx");
    List<String> merged =
        Stream.of(isHeap, isHeap.negate())
            .flatMap(
                kind -> (arguments.stream().anyMatch(kind) ? arguments : jvm).stream().filter(kind))
            .toList();
    return new HostedOptions(services, merged, libraries, settings);
  }

  /** Replaces the libraries, if there are any. */
  HostedOptions withLibraries(List<String> paths) {
    return paths.isEmpty() ? this : new HostedOptions(services, jvm, paths, settings);
  }

  HostedOptions withSettings(Map<String, String> values) {
    return new HostedOptions(services, jvm, libraries, values);
  }
}
