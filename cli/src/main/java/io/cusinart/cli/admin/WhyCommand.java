package io.cusinart.cli.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.cusinart.api.TaskId;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.remote.WorkerQueries;
import io.cusinart.core.operator.OperatorReply.Explained;
import io.cusinart.core.operator.history.TraceReport;
import io.cusinart.core.operator.history.TraceService;
import io.cusinart.core.protocol.context.JobInput;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Explains the placement and the attempts of a task, as its submitter recorded them. */
@Command(
    name = "why",
    mixinStandardHelpOptions = true,
    description =
        "Explains where a task was sent and why, while it runs and some time after it has ended.")
public final class WhyCommand implements Callable<Integer> {

  @Parameters(paramLabel = "TASK", description = "Id of the task, such as t-1f2e3d-42.")
  private String task = "";

  @Mixin private Endpoint endpoint = new Endpoint();

  @Option(names = "--json", description = "Prints JSON.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws JsonProcessingException {
    TaskId id = TaskId.parse(task);
    Explained explained = endpoint.ask(client -> client.why(id));
    if (explained.state().isEmpty()) {
      explained = findHandedOver(id).orElse(explained);
    }
    if (explained.state().isEmpty()) {
      spec.commandLine().getErr().printf("cusinart why: %s: %s%n", task, explained.text());
      return 1;
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(StatusJson.of(explained));
    } else {
      out.printf("submitted by %s%n%s", explained.submitter(), explained.text());
      out.flush();
    }
    return 0;
  }

  /** Asks the workers, to which a client hands its records over when it closes. */
  private Optional<Explained> findHandedOver(TaskId id) {
    var query = new TraceService.Query(List.of(id.toString()));
    return new WorkerQueries(endpoint, new PrintWriter(Writer.nullWriter()))
        .askAll(TraceService.SERVICE, TraceService.FIND, query, TraceService.Reports.class).stream()
            .flatMap(answer -> answer.reply().reports().stream())
            .findFirst()
            .map(each -> new Explained(each.task(), each.submitter(), each.state(), textOf(each)));
  }

  private static String textOf(TraceReport report) {
    String input = Optional.ofNullable(report.input()).map(JobInput::describe).orElse("");
    return report.attempts().stream()
        .map(each ->
            "attempt %s on %s: %s, queued %s ms, ran %s ms\n"
                .formatted(
                    each.number(),
                    each.node(),
                    each.end(),
                    each.queuedMicros() / 1_000,
                    each.ranMicros() / 1_000))
        .collect(Collectors.joining("", input + report.placement(), ""));
  }
}
