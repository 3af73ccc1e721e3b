package io.cusinart.cli.up;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.joining.client.UpClusters;
import io.cusinart.core.storage.datadir.AtomicFile;
import io.cusinart.core.support.text.ShellWords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code cluster.json}, by which other commands find the nodes of a local cluster.
 * Immutable.
 *
 * <p>The file is replaced atomically, so readers always see a complete one. A supervisor that was
 * killed leaves its file behind: check that {@code pid} is alive.
 *
 * @param pid the process id of the supervisor
 * @param nodes the nodes, ordered by number
 * @param dashboard the URL of the dashboard; null, and omitted, if there is none
 */
public record ClusterFile(
    long pid,
    List<NodeStatus> nodes,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String dashboard) {

  /** Name of the file in the cluster's directory. */
  public static final String NAME = "cluster.json";

  private static final String TEMPORARY = NAME + ".tmp";

  private static final ObjectMapper JSON = JsonMapper.builder().build();

  /** Copies the list. */
  public ClusterFile {
    nodes = List.copyOf(nodes);
  }

  /** Creates the content for a cluster without a dashboard. */
  public ClusterFile(long pid, List<NodeStatus> nodes) {
    this(pid, nodes, null);
  }

  /**
   * Reads the file in this directory.
   *
   * @throws UncheckedIOException if it is missing or damaged
   * @throws RuntimeFailure.Invalid if it has a later version
   */
  public static ClusterFile read(Path directory) {
    try {
      return UpClusters.FORMAT.read(directory.resolve(NAME), ClusterFile.class);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot read %s: is `up` running with --dir %s?"
              .formatted(directory.resolve(NAME), ShellWords.quote(directory)),
          e);
    }
  }

  void write(Path directory) {
    try {
      String text =
          JSON.writerWithDefaultPrettyPrinter()
              .writeValueAsString(UpClusters.FORMAT.addVersion(this));
      // Allowed accounts may find the cluster with --dir, if they can enter the directory.
      AtomicFile.withDefaultPermissions(directory.resolve(NAME))
          .replace((text + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException | UncheckedIOException e) {
      throw new UncheckedIOException(
          "cannot write %s: free some space, or choose another --dir"
              .formatted(directory.resolve(NAME)),
          new IOException(e));
    }
  }

  static void remove(Path directory) {
    try {
      Files.deleteIfExists(directory.resolve(NAME));
      Files.deleteIfExists(directory.resolve(TEMPORARY));
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot delete %s: delete it manually".formatted(directory.resolve(NAME)), e);
    }
  }
}
