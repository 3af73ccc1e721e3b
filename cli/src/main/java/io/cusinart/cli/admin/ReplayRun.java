package io.cusinart.cli.admin;

import io.cusinart.api.Parts;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.options.ProgramFailure;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.Replay;
import io.cusinart.core.operator.debug.TaskSummary;
import io.cusinart.core.serialization.schemas.EditedLambdas;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs a replay on the calling thread, and prints whether it has reproduced the task's failure. */
final class ReplayRun {

  /** The time after which the replay of a task that had not ended tells where it is. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private final TaskSummary original;
  private final PrintWriter out;
  private final PrintWriter err;
  private final List<String> differences = new CopyOnWriteArrayList<>();

  ReplayRun(TaskSummary original, PrintWriter out, PrintWriter err) {
    this.original = original;
    this.out = out;
    this.err = err;
  }

  /**
   * Returns the exit status.
   *
   * @throws RuntimeFailure.Invalid if the task cannot be replayed
   */
  int run(Replay replay, ReplayClassPath classPath) {
    ClassLoader originalBuild = classPath.createOriginalLoader();
    if (classPath.replacesBuild()) {
      differences.add("the classes of --lib have replaced those with which the task ran");
    }
    printOriginal();
    CompletableFuture<Boolean> watch = watchIfItMayHang();
    try {
      Object result = EditedLambdas.accept(originalBuild, () -> replay.run(differences::add));
      out.println("result: " + describe(result));
      out.flush();
      verdict().ofResult().ifPresent(err::println);
      return ExitStatus.DONE;
    } catch (Throwable thrown) { // from the task's body
      if (thrown instanceof RuntimeFailure.Invalid refusal && !verdict().hasTypeOf(refusal)) {
        differences.forEach(err::println);
        throw refusal;
      }
      ProgramFailure.print(thrown, err);
      verdict().ofException(thrown).ifPresent(err::println);
      return ExitStatus.FAILED;
    } finally {
      watch.cancel(false);
      err.flush();
    }
  }

  private void printOriginal() {
    err.printf(
        "replaying %s of %s (%s)%n", original.task(), original.node(), original.computation());
    if (!original.failure().isEmpty()) {
      err.println("on its worker, it ended with");
      (original.stack().isEmpty() ? original.failure() : original.stack())
          .lines()
          .forEach(line -> err.println("  | " + line));
    }
    err.flush();
  }

  private CompletableFuture<Boolean> watchIfItMayHang() {
    var watch = new CompletableFuture<Boolean>();
    if (ReplayVerdict.wasRunning(original)) {
      Thread body = Thread.currentThread();
      var _ =
          watch
              .completeOnTimeout(true, PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
              .thenRun(() -> {
                err.println(verdict().ofRunning(PATIENCE.toSeconds(), body.getStackTrace()));
                differences.forEach(each -> err.println("  " + each));
                err.flush();
              });
    }
    return watch;
  }

  private ReplayVerdict verdict() {
    return new ReplayVerdict(original, List.copyOf(differences));
  }

  private static String describe(@Nullable Object result) {
    return result instanceof Parts<?> parts
        ? "%s elements in %s parts".formatted(parts.elements().count(), parts.count())
        : String.valueOf(result);
  }
}
