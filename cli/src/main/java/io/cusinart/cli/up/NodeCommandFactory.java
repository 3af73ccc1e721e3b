package io.cusinart.cli.up;

import io.cusinart.process.JavaCommand;
import java.nio.file.Path;
import java.util.List;

/**
 * Creates the command line of a node in a local cluster. Called on the supervisor's thread before
 * every start; an exception counts as a failure of the node.
 */
@FunctionalInterface
public interface NodeCommandFactory {

  /** Returns the command that runs this node. The supervisor sets its name for logs. */
  JavaCommand command(NodeSpec spec);

  /** Called when the command of a node has been started as this process. */
  default void onStart(NodeSpec spec, long pid) {}

  /** Called when that process has exited, before the node is started again. */
  default void onExit(NodeSpec spec) {}

  /**
   * The parameters of a node. Immutable, and the same at every restart.
   *
   * @param name {@code node-1}, {@code node-2} and so on
   * @param port to listen on, at 127.0.0.1
   * @param seeds {@code HOST:PORT} of every node, in the same order for all of them
   * @param directory for the node's data; it may not exist yet
   */
  record NodeSpec(String name, int port, List<String> seeds, Path directory) {

    /** Copies the list. */
    public NodeSpec {
      seeds = List.copyOf(seeds);
    }
  }
}
