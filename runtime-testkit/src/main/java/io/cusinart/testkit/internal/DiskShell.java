package io.cusinart.testkit.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs shell scripts with the variables {@code image} and {@code folder}. Immutable. */
record DiskShell(Path image, Path folder) {

  private static final int TIMEOUT_SECONDS = 120;

  void run(String script) {
    if (!succeeds(start(script))) {
      throw new IllegalStateException("[%s] has failed for %s".formatted(script, folder));
    }
  }

  Process start(String script) {
    var shell =
        new ProcessBuilder("sh", "-c", script)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    shell.environment().put("image", image.toString());
    shell.environment().put("folder", folder.toString());
    try {
      return shell.start();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Ends the input of a shell and waits for its exit, even if the test has been interrupted. */
  static boolean succeeds(Process shell) {
    try {
      shell.getOutputStream().close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return shell.onExit().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join().exitValue() == 0;
  }
}
