package io.cusinart.cli.hosts;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The conditions under which a host can run a node. Pure.
 *
 * @param ports the ports of the node, with their settings
 * @param release the id of the release
 * @param releaseBytes the size of its files
 * @param authorities the SHA-256 of the cluster's {@code authority.pem}, and of those before it
 */
record HostRequirements(
    SortedMap<Integer, String> ports,
    String release,
    long releaseBytes,
    List<String> authorities,
    JavaPolicy java) {

  /** Space for the AOT caches of a release. */
  private static final long CACHE_MIB = 256;

  /** Space for the first files of a node. */
  private static final long NODE_MIB = 64;

  /** Space for a Java runtime. */
  private static final long JAVA_MIB = 256;

  private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(30);

  /** Returns one line for each condition that a host does not meet. */
  List<String> problemsOf(HostFacts host) {
    if (!host.text("system").equals("Linux")) {
      return List.of("a node needs Linux, but the system is [%s]".formatted(host.text("system")));
    }
    var problems = new ArrayList<String>();
    java.problemOf(host).ifPresent(problems::add);
    if (host.has("lacks")) {
      problems.add("lacks programs; install " + String.join(", ", host.words("lacks")));
    }
    if (host.has("authority") && !authorities.contains(host.text("authority"))) {
      problems.add(
          "%s has the node of another authority; restore that cluster's profile, or if it is lost, list all its hosts and add --new-authority, which keeps the data"
              .formatted(host.text("directory")));
    }
    Stream.of(checkPrograms(host), checkDisks(host), checkClock(host), checkPorts(host))
        .forEach(problem -> problem.ifPresent(problems::add));
    return List.copyOf(problems);
  }

  /** With systemd, no step uses {@code setsid}. */
  private static Optional<String> checkPrograms(HostFacts host) {
    return host.words("limited").stream()
        .filter(program -> !host.words("lacks").contains(program))
        .filter(program -> !program.equals("setsid") || !host.has("systemd"))
        .reduce((first, next) -> first + ", " + next)
        .map(
            "has programs without the required options (%s), as in BusyBox; install GNU coreutils and util-linux 2.32 or newer"
                ::formatted);
  }

  private Optional<String> checkDisks(HostFacts host) {
    long installation =
        (host.words("installed").contains(release) ? 0 : (releaseBytes >> 20) + CACHE_MIB)
            + (java.needsFirstRuntime(host) ? JAVA_MIB : 0);
    return checkDisk(
            host,
            "shared",
            installation == 0 ? 0 : installation + NODE_MIB,
            "set XDG_DATA_HOME for SSH commands")
        .or(() -> checkDisk(host, "directory", NODE_MIB, "choose another place with --dir"));
  }

  private static Optional<String> checkDisk(
      HostFacts host, String key, long needed, String remedy) {
    if (!host.has(key + "-writable")) {
      return Optional.of(
          "%s cannot be written; correct its permissions, or %s".formatted(host.text(key), remedy));
    }
    long free = host.number(key + "-free-kib").orElse(Long.MAX_VALUE) >> 10;
    return free >= needed
        ? Optional.empty()
        : Optional.of(
            "%s has %s MiB free, but needs %s MiB; free some space"
                .formatted(host.text(key), free, needed));
  }

  /** The host has read its clock at some time between the request and the reply. */
  private static Optional<String> checkClock(HostFacts host) {
    long time = host.number("time").orElse(host.asked().getEpochSecond());
    long ahead = time - host.answered().getEpochSecond();
    long behind = host.asked().getEpochSecond() - time;
    return Math.max(ahead, behind) <= MAX_CLOCK_SKEW.toSeconds()
        ? Optional.empty()
        : Optional.of(
            "its clock is %s s %s this machine's, and the limit is %s s; synchronize both with NTP"
                .formatted(
                    Math.max(ahead, behind),
                    ahead > 0 ? "ahead of" : "behind",
                    MAX_CLOCK_SKEW.toSeconds()));
  }

  private Optional<String> checkPorts(HostFacts host) {
    return ports.entrySet().stream()
        .filter(each -> host.words("listening").contains(each.getKey().toString()))
        .filter(each -> !host.words("ports").contains(each.getKey().toString()))
        .map(each -> "%s (%s)".formatted(each.getKey(), each.getValue()))
        .reduce((first, next) -> first + " and " + next)
        .map(
            "another program listens at port %s; stop it, or change the setting with --config"
                ::formatted);
  }
}
