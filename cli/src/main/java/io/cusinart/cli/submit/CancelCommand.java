package io.cusinart.cli.submit;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.driver.DriverProtocol;
import io.cusinart.childjvms.driver.ProgramName;
import io.cusinart.childjvms.driver.ProgramStatus;
import io.cusinart.cli.remote.ClusterAccess;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Ends a program that runs in the cluster. */
@Command(
    name = "cancel",
    mixinStandardHelpOptions = true,
    description =
        "Ends a program in the cluster, or deletes an ended one with --delete. Its tasks are cancelled, and it gets SIGTERM and after 10 s SIGKILL.")
public final class CancelCommand implements Callable<Integer> {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Parameters(paramLabel = "NAME", description = "The name that `submit` and `jobs` print.")
  private String name = "";

  @Option(
      names = "--delete",
      description =
          "Then deletes the program with its output and the files that it has written, also if it had ended before.")
  private boolean delete;

  @Mixin private Endpoint endpoint = new Endpoint();
  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    ProgramName program = ProgramName.parse(name);
    Consumer<String> notices =
        text -> spec.commandLine().getErr().println("cusinart cancel: " + text);
    try (ClusterAccess access = endpoint.access();
        var session = new DriverSession(access, notices, TIMEOUT)) {
      var _ = session.chooseWorker(false);
      spec.commandLine().getOut().println(cancel(session, program));
      if (delete) {
        delete(session, program);
        spec.commandLine().getOut().println(program + " and its files are deleted");
      }
      return ExitStatus.DONE;
    }
  }

  private static void delete(DriverSession session, ProgramName program) {
    try {
      var _ =
          session.call(DriverProtocol.DELETE, DriverProtocol.Request.of(program, 0), Boolean.class);
    } catch (RuntimeFailure.Unavailable lost) {
      throw new RuntimeFailure.Indeterminate(
          "%s; %s may not be deleted, so repeat the command".formatted(lost.getMessage(), program));
    } catch (RuntimeFailure.Invalid refused) {
      throw new RuntimeFailure.Indeterminate(
          "%s has ended but is not deleted (%s); its worker must be in the cluster"
              .formatted(program, refused.getMessage()));
    }
  }

  /**
   * Returns the state of a program that does not count as running.
   *
   * @throws RuntimeFailure.Indeterminate if its worker has not confirmed the end
   */
  static String confirmedState(ProgramStatus status) {
    if (status.mayStillRun()) {
      throw unconfirmed("its worker is not in the cluster", status.name());
    }
    return status.state();
  }

  private static RuntimeFailure unconfirmed(@Nullable String reason, String program) {
    return new RuntimeFailure.Indeterminate(
        "%s may still run: %s; repeat the command when its worker can be reached, or stop that worker's process"
            .formatted(program, reason));
  }

  private static String cancel(DriverSession session, ProgramName program) {
    // At an offset beyond all output, each request only waits for the end.
    var request = DriverProtocol.Request.of(program, Long.MAX_VALUE);
    try {
      ProgramStatus status = session.call(DriverProtocol.CANCEL, request, ProgramStatus.class);
      if (status.hasEnded()) {
        return "%s has already ended: %s".formatted(program, confirmedState(status));
      }
      // The holders of a program with restarts may have to wait for the end of a lease.
      Duration timeout = status.attempt() == null ? TIMEOUT : TIMEOUT.multipliedBy(2);
      long deadlineNanos = System.nanoTime() + timeout.toNanos();
      while (!status.hasEnded() && System.nanoTime() - deadlineNanos < 0) {
        status = session.call(DriverProtocol.OUTPUT, request, DriverProtocol.Output.class).status();
      }
      if (!status.hasEnded()) {
        throw new RuntimeFailure.Indeterminate(
            "%s has not ended within %s s and may still run; %s"
                .formatted(
                    program,
                    timeout.toSeconds(),
                    status.attempt() == null
                        ? "check its worker"
                        : "the cancellation is stored, and takes effect when two of the program's holders reach each other"));
      }
      return "%s has ended: %s".formatted(program, confirmedState(status));
    } catch (RuntimeFailure.Unavailable lost) {
      throw unconfirmed(lost.getMessage(), program.toString());
    }
  }
}
