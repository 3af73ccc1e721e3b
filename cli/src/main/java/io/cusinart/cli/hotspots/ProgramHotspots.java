package io.cusinart.cli.hotspots;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.remote.Endpoint;
import java.io.PrintWriter;
import java.nio.file.Path;

/** Reports on a program from a shutdown hook, which also runs after an exit and Ctrl-C. */
public final class ProgramHotspots {
  private final SlowestInputs slowest = new SlowestInputs();

  /** Returns the system property, as {@code key=value}, by which the program marks its tasks. */
  public String property() {
    return slowest.property();
  }

  /** Starts to record the workers, and prints the report when this JVM ends. */
  public void recordUntilExit(Endpoint cluster, PrintWriter err) {
    var session = HotspotSession.start(cluster, Path.of(""), err, err);
    Runnable report =
        () -> {
          session.finish();
          try {
            slowest.print(cluster, err, err);
          } catch (RuntimeFailure failed) {
            err.println("cusinart submit: the slowest inputs are unknown: " + failed.getMessage());
          }
        };
    Runtime.getRuntime().addShutdownHook(new Thread(report, "cusinart-hotspots"));
  }
}
