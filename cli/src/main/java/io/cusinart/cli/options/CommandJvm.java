package io.cusinart.cli.options;

import io.cusinart.testkit.process.JavaCommand;

/**
 * Runs the {@code cusinart} command in a child JVM. Names the main class as text, because that
 * class depends on all subcommands.
 */
public final class CommandJvm {

  private CommandJvm() {}

  /** Returns the command line with the class path of this process, and without arguments. */
  public static JavaCommand create() {
    return JavaCommand.of("io.cusinart.cli.Main").withName("Main");
  }
}
