package io.cusinart.cli.hosts;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Chooses the Java of each node. In this order, it is the one of {@code --java-home}, the one that
 * the host's SSH commands find, that of {@code --java} or of this machine if it fits the host, and
 * the one that the node last had. Pure.
 *
 * @param given the paths that this command gives, without those of earlier ones
 * @param hadArchive whether this command or an earlier one has given {@code --java}
 * @param archive the runtime of {@code --java}; empty if that file has been deleted since
 * @param own the runtime of this machine
 */
record JavaPolicy(
    HostPaths given, boolean hadArchive, Optional<JavaRuntime> archive, JavaRuntime own) {

  /** The libraries for displays and sound, which the Java of any server is unable to load. */
  private static final Pattern DESKTOP_LIBRARY =
      Pattern.compile("lib(awt_xawt|jawt|splashscreen|jsound|atk-wrapper)\\.so:.*");

  /** Returns the runtime to bring to a host; empty if it has a Java of its own, or none fits. */
  Optional<JavaRuntime> runtimeFor(HostFacts host) {
    // The archive may have been given because this machine's runtime does not start on the host.
    if (hadArchive && archive.isEmpty() && host.has("last-java")) {
      return Optional.empty();
    }
    return Stream.concat(archive.stream(), Stream.of(own))
        .filter(runtime -> !host.has("java") && runtime.fits(host))
        .findFirst();
  }

  /** Returns the home of the Java with which the node of a host is started next. */
  String homeOn(HostFacts host) {
    return runtimeFor(host)
        .map(runtime -> runtime.homeOn(host))
        .orElse(host.text(host.has("java") ? "java" : "last-java"));
  }

  /** Tests if a host cannot run a node until it gets a runtime. */
  boolean needsFirstRuntime(HostFacts host) {
    return !host.has("last-java")
        && runtimeFor(host)
            .filter(runtime -> !host.words("installed").contains(runtime.id()))
            .isPresent();
  }

  /**
   * Tests if this command asks for another Java than the node has. A change of this machine's Java
   * restarts no node, and takes effect at the node's next start by {@code up}.
   */
  boolean requiresRestart(HostFacts host) {
    boolean isAsked = !given.javaHome().isEmpty() || !given.javaArchive().isEmpty();
    return isAsked && !homeOn(host).equals(host.text("last-java"));
  }

  /**
   * Checks that {@code --java-home} is not mistyped. Single hosts may lack that Java.
   *
   * @throws IllegalArgumentException if the command gives it, and none of the hosts has it
   */
  void requireNamedJava(List<HostFacts> hosts) {
    if (!given.javaHome().isEmpty() && hosts.stream().noneMatch(host -> host.has("named-java"))) {
      throw new IllegalArgumentException(
          "--java-home must be a directory with bin/java of Java 25 or newer, but no host has one in [%s]"
              .formatted(given.javaHome()));
    }
  }

  /** Returns the reason why the node of a host would have no working Java. */
  Optional<String> problemOf(HostFacts host) {
    if (homeOn(host).isEmpty()) {
      String platform =
          host.text("machine") + (host.text("loaders").contains("musl") ? " with musl" : "");
      return Optional.of(
          "has no Java 25 or newer, and %s for Linux on %s; give --java with an archive for that platform, or --java-home"
              .formatted(
                  archive.isPresent()
                      ? "neither that of --java nor this machine's is"
                      : "this machine's is not",
                  platform));
    }
    boolean isReplaced =
        runtimeFor(host).isPresent() && !homeOn(host).equals(host.text("last-java"));
    return host.has("java-error") && !isReplaced
        ? Optional.of(
            "its Java does not start (%s); check --heap and --jvm-option"
                .formatted(host.text("java-error")))
        : Optional.empty();
  }

  /** Returns a warning if the trial of a runtime has found that only some programs would work. */
  static Optional<String> warningOf(HostFacts trial) {
    return trial.words("unresolved").stream()
        .filter(DESKTOP_LIBRARY.asMatchPredicate().negate())
        .map(pair -> pair.substring(pair.indexOf(':') + 1))
        .distinct()
        .sorted()
        .reduce((first, next) -> first + ", " + next)
        .map(
            "lacks libraries that parts of the copied Java need (%s), so programs that use those parts will fail; install the libraries, or give --java with an archive that includes them, such as Temurin's"
                ::formatted);
  }
}
