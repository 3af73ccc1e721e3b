package io.cusinart.cli.submit;

import io.cusinart.childjvms.driver.ProgramName;
import io.cusinart.cli.remote.ClusterAccess;
import io.cusinart.cli.remote.Endpoint;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Follows a program that runs or has run in the cluster. */
@Command(
    name = "attach",
    mixinStandardHelpOptions = true,
    description =
        "Prints the output of a program in the cluster from its beginning, and exits with its status. Ctrl-C leaves the program running.")
public final class AttachCommand implements Callable<Integer> {

  @Parameters(paramLabel = "NAME", description = "The name that `submit` and `jobs` print.")
  private String name = "";

  @Mixin private Endpoint endpoint = new Endpoint();
  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    ProgramName program = ProgramName.parse(name);
    Consumer<String> notices =
        text -> spec.commandLine().getErr().println("cusinart attach: " + text);
    try (ClusterAccess access = endpoint.access();
        var session = new DriverSession(access, notices, DriverSession.PATIENCE)) {
      var _ = session.chooseWorker(false);
      return new ProgramFollower(session, program, notices).follow(() -> {});
    }
  }
}
