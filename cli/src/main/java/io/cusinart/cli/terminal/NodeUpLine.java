package io.cusinart.cli.terminal;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The line that a node prints when it has joined its cluster. Supervisors wait for it, among them
 * {@code host.sh} and the script for Slurm. Immutable.
 *
 * @param address the node's {@code HOST:PORT}
 * @param workers the number of workers that the node knows
 */
public record NodeUpLine(String node, String address, long workers) {

  private static final Pattern FORMAT =
      Pattern.compile("node (\\S+) is up at (\\S+:\\d{1,5}), cluster of (\\d{1,9})");

  /** Finds the announcement in a line of output, which other output may precede. */
  public static Optional<NodeUpLine> find(String line) {
    return FORMAT
        .matcher(line)
        .results()
        .findFirst()
        .map(found ->
            new NodeUpLine(found.group(1), found.group(2), Long.parseLong(found.group(3))));
  }

  /** Returns the line, without a line separator. */
  public String text() {
    return "node " + node + " is up at " + address + ", cluster of " + workers;
  }
}
