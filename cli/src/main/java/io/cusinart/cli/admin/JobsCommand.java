package io.cusinart.cli.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.jobs.JobReporter;
import io.cusinart.core.jobs.JobStatus;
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

/** Lists the running and recent jobs of a cluster. */
@Command(
    name = "jobs",
    mixinStandardHelpOptions = true,
    description = "Lists running and recent jobs with their progress.")
public final class JobsCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String ROW = "%-9s %9s %7s %9s %11s %9s %9s %9s  %-12s %s%n";

  @Mixin private Endpoint endpoint = new Endpoint();

  @Option(names = "--json", description = "Prints JSON.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws JsonProcessingException {
    String reply = endpoint.ask(client -> client.query(JobReporter.SERVICE, "list", "{}", TIMEOUT));
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(reply);
    } else {
      var mapper =
          JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
      print(List.of(mapper.readValue(reply, JobStatus[].class)), out);
    }
    out.flush();
    return ExitStatus.DONE;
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
