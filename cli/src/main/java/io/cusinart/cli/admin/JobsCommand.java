package io.cusinart.cli.admin;

import io.cusinart.childjvms.ServiceDirectory;
import io.cusinart.childjvms.driver.DriverProtocol;
import io.cusinart.childjvms.driver.ProgramStatus;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.submission.jobs.JobReporter;
import io.cusinart.core.submission.jobs.JobStatus;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Lists the running and recent jobs of a cluster, and the programs that run in it. */
@Command(
    name = "jobs",
    mixinStandardHelpOptions = true,
    description =
        "Lists running and recent jobs with their progress, and the programs whose main runs on a worker.")
public final class JobsCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String ROW = "%-9s %9s %7s %9s %11s %9s %9s %9s  %-12s %s%n";
  private static final String PROGRAM_ROW = "%-9s %4s %9s  %-12s %s%n";

  @Mixin private Endpoint endpoint = new Endpoint();

  @Option(names = "--json", description = "Prints JSON.")
  private boolean json;

  @Option(names = "--programs", description = "Lists only the programs, also with --json.")
  private boolean onlyPrograms;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    try (OperatorClient client = endpoint.openClient()) {
      String reply = list(client, onlyPrograms ? DriverProtocol.SERVICE : JobReporter.SERVICE);
      if (json) {
        out.println(reply);
      } else if (onlyPrograms) {
        printPrograms(parsePrograms(reply), out);
      } else {
        print(List.of(CommandJson.read(reply, JobStatus[].class)), out);
        printProgramsIfAny(client, out);
      }
    }
    out.flush();
    return ExitStatus.DONE;
  }

  private static String list(OperatorClient client, String service) {
    return client.query(service, "list", "{}", TIMEOUT);
  }

  private static List<ProgramStatus> parsePrograms(String reply) {
    return List.of(CommandJson.read(reply, ProgramStatus[].class));
  }

  private static void printProgramsIfAny(OperatorClient client, PrintWriter out) {
    // Clients and embedded nodes lack the service.
    if (ServiceDirectory.lists(client.services(), DriverProtocol.SERVICE)) {
      List<ProgramStatus> programs = parsePrograms(list(client, DriverProtocol.SERVICE));
      if (!programs.isEmpty()) {
        out.println();
        printPrograms(programs, out);
      }
    }
  }

  private static void printPrograms(List<ProgramStatus> programs, PrintWriter out) {
    if (programs.isEmpty()) {
      out.println("no running or recent programs");
      return;
    }
    out.printf(PROGRAM_ROW, "STATE", "EXIT", "ELAPSED", "OWNER", "PROGRAM");
    for (ProgramStatus program : programs) {
      out.printf(
          PROGRAM_ROW,
          program.state(),
          program.exitStatus() < 0 ? "-" : program.exitStatus(),
          JobStatus.formatMillis(program.elapsedMillis()),
          program.owner(),
          program.name() + (program.detail().isEmpty() ? "" : " (" + program.detail() + ")"));
    }
  }

  private static void print(List<JobStatus> jobs, PrintWriter out) {
    if (jobs.isEmpty()) {
      out.println("no running or recent jobs");
      return;
    }
    out.printf(
        ROW,
        "STATE",
        "DONE",
        "FAILED",
        "TOTAL",
        "RATE",
        "ELAPSED",
        "LEFT",
        "REUSED",
        "SUBMITTER",
        "NAME");
    for (JobStatus job : jobs) {
      JobStatus.Inputs inputs = job.inputs();
      out.printf(
          ROW,
          job.state(),
          inputs.done(),
          inputs.failed(),
          inputs.total() < 0 ? "-" : inputs.total(),
          String.format(Locale.ROOT, "%.2f/s", job.perSecond()),
          JobStatus.formatMillis(job.elapsedMillis()),
          JobStatus.formatMillis(job.remainingMillis()),
          inputs.reused(),
          job.submitter(),
          job.name());
    }
  }
}
