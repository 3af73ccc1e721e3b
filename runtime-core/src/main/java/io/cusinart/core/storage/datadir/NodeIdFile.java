package io.cusinart.core.storage.datadir;

import io.cusinart.api.NodeId;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The contents of the file {@code node.id}, which identifies the node of a data directory.
 * Immutable.
 *
 * @param cluster the name of the cluster
 * @param node the name of the node
 * @param starts the number of starts with this directory, including the current one
 */
record NodeIdFile(String cluster, NodeId node, long starts) {

  private static final String FORMAT = "1";

  NodeIdFile withNextStart() {
    return new NodeIdFile(cluster, node, starts + 1);
  }

  /**
   * Returns the text of the file: lines {@code key = value}, which are readable for people as well.
   */
  String text() {
    return String.format(
        Locale.ROOT,
        """
        # Whose directory this is. Do not change or copy it: two nodes of one identity harm each other.
        format = %s
        cluster = %s
        node = %s
        starts = %d
        """,
        FORMAT,
        cluster,
        node,
        starts);
  }

  /** Parses the text of the file; returns empty if it is malformed or has an unknown format. */
  static Optional<NodeIdFile> parse(String text) {
    Map<String, String> values = new HashMap<>();
    text.lines()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> line.split("=", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> values.put(parts[0].strip(), parts[1].strip()));
    String cluster = values.get("cluster");
    String node = values.get("node");
    String starts = values.getOrDefault("starts", "");
    if (!FORMAT.equals(values.get("format"))
        || cluster == null
        || node == null
        // Older nodes wrote the digits of the machine's language, so those of all languages are
        // accepted.
        || !starts.matches("\\p{Nd}{1,18}")) {
      return Optional.empty();
    }
    try {
      return Optional.of(new NodeIdFile(cluster, new NodeId(node), Long.parseLong(starts)));
    } catch (IllegalArgumentException noName) {
      return Optional.empty();
    }
  }
}
