package io.cusinart.cli.submit;

import io.cusinart.cli.remote.Endpoint;
import java.io.PrintWriter;

/** The part of {@code submit --hotspots} that is in a package which depends on this one. */
public interface ProgramProfiler {
  /** Returns the system property that the program needs, as {@code NAME=VALUE}. */
  String property();

  /** Starts to record the workers, and prints the report when this process ends. */
  void recordUntilExit(Endpoint cluster, PrintWriter err);
}
