package io.cusinart.cli.admin;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.submit.ProgramProfiler;
import java.io.PrintWriter;
import java.nio.file.Path;

/** Reports on a program from a shutdown hook, which also runs after an exit and Ctrl-C. */
public final class ProgramHotspots implements ProgramProfiler {
  private final SlowestInputs slowest = new SlowestInputs();

  @Override
  public String property() {
    return slowest.property();
  }

  @Override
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
