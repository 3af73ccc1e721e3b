package io.cusinart.cli;

import java.io.PrintWriter;
import java.io.StringWriter;

/** The exit status and the output of a command that ran in this JVM. */
public record CliResult(int status, String out, String err) {

  /** Runs {@code cusinart} with these arguments. */
  public static CliResult of(String... args) {
    var out = new StringWriter();
    var err = new StringWriter();
    int status = Main.run(args, new PrintWriter(out, true), new PrintWriter(err, true));
    return new CliResult(status, out.toString(), err.toString());
  }
}
