package io.cusinart.benchmarks.harness;

import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A cluster as one member sees it. Members are identified by their ports. Immutable.
 *
 * @param members all that have not been removed, including joining and suspected ones
 * @param up those that are full members and not suspected
 */
public record MemberView(Set<Integer> members, Set<Integer> up) {

  /** The view of a node that is not in a cluster. */
  public static final MemberView EMPTY = new MemberView(Set.of(), Set.of());

  private static final Pattern LINE = Pattern.compile("@view members=([0-9,]*) up=([0-9,]*)");

  /** Makes defensive copies of the sets. */
  public MemberView {
    members = Set.copyOf(members);
    up = Set.copyOf(up);
  }

  /** Returns the line that a member prints for its parent process. */
  public String line() {
    return "@view members=" + formatPorts(members) + " up=" + formatPorts(up);
  }

  /** Parses a {@link #line()}; empty for any other output. */
  public static Optional<MemberView> parse(String line) {
    Matcher match = LINE.matcher(line);
    return match.matches()
        ? Optional.of(new MemberView(parsePorts(match.group(1)), parsePorts(match.group(2))))
        : Optional.empty();
  }

  private static String formatPorts(Set<Integer> ports) {
    return ports.stream().sorted().map(Object::toString).collect(Collectors.joining(","));
  }

  private static Set<Integer> parsePorts(String list) {
    return Arrays.stream(list.split(",", -1))
        .filter(word -> !word.isEmpty())
        .map(Integer::valueOf)
        .collect(Collectors.toSet());
  }
}
