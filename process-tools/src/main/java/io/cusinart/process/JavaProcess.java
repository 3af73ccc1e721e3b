package io.cusinart.process;

import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A child JVM, from its start to its exit. Thread-safe.
 *
 * <p>A daemon thread reads standard output and error, merged into one stream, until its end, so
 * that the child never blocks on a full pipe. The last 2000 lines are kept; lines of more than
 * 16384 characters are split. Standard input is empty.
 *
 * <p>A caller that starts a process directly must also end it; a {@link ProcessGroup} does so on
 * its own.
 */
public final class JavaProcess {

  private static final int LINES_IN_MESSAGE = 40;

  // Maximum time to wait for further output after the exit of the child, because processes that it
  // has started may keep the pipe open.
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);

  private final JavaCommand command;
  private final Process process;
  private final OutputLines output = new OutputLines();
  private final CompletableFuture<Integer> exit;
  private volatile boolean paused;

  private JavaProcess(JavaCommand command, Process process) {
    this.command = command;
    this.process = process;
    CompletableFuture<@Nullable Void> drained = new CompletableFuture<>();
    Thread.ofPlatform().daemon().name("output of " + command.name()).start(() -> read(drained));
    this.exit =
        CompletableFuture.supplyAsync(
                this::waitUninterruptibly,
                Thread.ofPlatform().daemon().name("exit of " + command.name())::start)
            .thenCompose(status ->
                drained
                    .completeOnTimeout(null, DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .thenApply(_ -> {
                      output.end();
                      return status;
                    }));
  }

  /**
   * Starts a child JVM. Returns as soon as the process exists, possibly before its main method
   * runs.
   *
   * @throws ProcessFailure if the process cannot be started
   */
  public static JavaProcess start(JavaCommand command) {
    ProcessBuilder builder =
        new ProcessBuilder(command.commandLine())
            .redirectErrorStream(true)
            .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")));
    if (command.directory() != null) {
      builder.directory(command.directory().toFile());
    }
    builder.environment().putAll(command.environment());
    try {
      return new JavaProcess(command, builder.start());
    } catch (IOException e) {
      throw new ProcessFailure("cannot start %s: %s".formatted(command.name(), e.getMessage()), e);
    }
  }

  // Process.onExit needs a thread of the common pool, all of which a test may keep busy.
  private int waitUninterruptibly() {
    while (true) {
      try {
        return process.waitFor();
      } catch (InterruptedException _) {
        // This thread has no other purpose, and ends with the process.
      }
    }
  }

  private void read(CompletableFuture<@Nullable Void> drained) {
    try (var in = new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8)) {
      BoundedLineReader lines = new BoundedLineReader(in);
      for (String line = lines.next(); line != null; line = lines.next()) {
        output.add(line);
      }
    } catch (IOException _) {
      // A broken pipe is equivalent to the end of the output.
    } finally {
      drained.complete(null);
    }
  }

  /** Returns the name for logs and error messages. */
  public String name() {
    return command.name();
  }

  /** Returns the command that was started. */
  public JavaCommand command() {
    return command;
  }

  /** Returns the process id, which may be reused after the exit. */
  public long pid() {
    return process.pid();
  }

  /** Tests if the process has not exited. A paused process is alive. */
  public boolean alive() {
    return process.isAlive();
  }

  /** Tests if the process was paused and not resumed since. */
  boolean paused() {
    return paused;
  }

  /** Returns the living processes that this one has started, directly or indirectly. */
  List<ProcessHandle> descendants() {
    return process.descendants().toList();
  }

  /**
   * Sends SIGKILL, which also ends a paused process. Returns at once; has no effect after the exit.
   */
  public void kill() {
    process.toHandle().destroyForcibly();
  }

  /** Sends SIGTERM, which a paused process receives when it is resumed. Returns immediately. */
  public void terminate() {
    // Process.destroy() would close the pipe, and the output during shutdown would be lost.
    process.toHandle().destroy();
  }

  /**
   * Sends SIGSTOP: the process keeps its memory and sockets but does nothing, as during a very long
   * garbage collection. Blocks until the signal is sent; the process stops moments later.
   *
   * @throws ProcessFailure if the process has exited
   */
  public void pause() {
    signal("STOP");
    paused = true;
  }

  /**
   * Sends SIGCONT, which ends a {@link #pause()}. Blocks until the signal is sent.
   *
   * @throws ProcessFailure if the process has exited
   */
  public void resume() {
    signal("CONT");
    paused = false;
  }

  private void signal(String signal) {
    if (!alive()) {
      throw new ProcessFailure(
          "cannot send SIG%s to %s (pid %d): it has exited with %d"
              .formatted(signal, name(), pid(), process.exitValue()));
    }
    Signals.send(signal, pid(), name());
  }

  /**
   * Waits for the exit and the last line of output. Blocks.
   *
   * @return the exit status; 128 plus the signal's number if a signal ended the process
   * @throws ProcessFailure if the process has not exited within the timeout; the message has its
   *     last lines
   */
  public int awaitExit(Duration timeout) {
    try {
      if (output.awaitEnd(timeout.toNanos())) {
        return process.exitValue();
      }
    } catch (InterruptedException e) {
      throw interrupted("its exit", e);
    }
    throw failure("did not exit in " + timeout);
  }

  /**
   * Waits for the first line that satisfies the condition, among the lines kept and those to come.
   * Blocks.
   *
   * @param what a description of the line for the error message
   * @throws ProcessFailure when the timeout expires or the process exits; the message has its last
   *     lines
   */
  public String awaitLine(Predicate<String> condition, String what, Duration timeout) {
    try {
      String line = output.await(condition, timeout.toNanos());
      if (line != null) {
        return line;
      }
    } catch (InterruptedException e) {
      throw interrupted(what, e);
    }
    if (alive()) {
      throw failure("did not print %s in %s".formatted(what, timeout));
    }
    throw failure("exited with %d before it printed %s".formatted(process.exitValue(), what));
  }

  private ProcessFailure interrupted(String what, InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new ProcessFailure(
        "interrupted while waiting for %s of %s".formatted(what, name()), cause);
  }

  private ProcessFailure failure(String what) {
    List<String> last = output.last(LINES_IN_MESSAGE);
    String header = last.isEmpty() ? "; it printed nothing" : "; its last lines:\n  ";
    return new ProcessFailure(
        "%s (pid %d) %s%s%s".formatted(name(), pid(), what, header, String.join("\n  ", last)));
  }

  /** Returns the last lines of output, at most 2000, oldest first. */
  public List<String> lines() {
    return output.last(OutputLines.MAX_LINES);
  }

  /** Returns the number of lines printed, including those no longer kept. */
  public long lineCount() {
    return output.count();
  }

  /**
   * Calls the listener for every line in order: first for the lines kept, on this thread, then for
   * each new one, on the thread that reads the output. The listener must not block, or the child
   * will. If it throws, it still receives the following lines.
   */
  public void onLine(Consumer<String> listener) {
    output.listen(Objects.requireNonNull(listener));
  }

  /**
   * Returns a future for the exit status, which completes when the process has exited and its last
   * line was read, and never exceptionally. Dependent stages run on a thread of the common pool and
   * must not block.
   */
  public CompletableFuture<Integer> onExit() {
    return exit.copy();
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%s (pid %d)", name(), pid());
  }
}
