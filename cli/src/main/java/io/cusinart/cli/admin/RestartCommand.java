package io.cusinart.cli.admin;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.services.HealthIssue;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Replaces the processes of workers, one at a time. */
@Command(
    name = "restart",
    mixinStandardHelpOptions = true,
    description = "Restarts a worker, or all workers one at a time, after their tasks have ended.")
public final class RestartCommand implements Callable<Integer> {

  private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration FORCED_TIMEOUT = Duration.ofSeconds(15);
  private static final int MIN_TIMEOUT_SECONDS = 5;
  private static final int MAX_TIMEOUT_SECONDS = 86_400;

  @Parameters(paramLabel = "NODE", arity = "0..1", description = "Name of the worker.")
  private @Nullable String node;

  @Option(names = "--all", description = "Restarts all workers.")
  private boolean all;

  @Option(names = "--dry-run", description = "Only shows what a restart would lose or interrupt.")
  private boolean dryRun;

  @Option(
      names = "--force",
      description =
          "Also restarts the only worker, or one that runs programs. After the timeout, it restarts even if tasks still run or other workers are down.")
  private boolean force;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description =
          "How long each worker waits for its tasks and for the other workers. Default: 600, or 15 with --force.")
  private @Nullable Integer timeoutSeconds;

  @Mixin private Endpoint endpoint = new Endpoint();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    if (all == (node != null)) {
      throw new ParameterException(spec.commandLine(), "name either one NODE or --all");
    }
    Duration timeout = timeout();
    List<WorkerRestart> restarts = select(endpoint.ask(OperatorClient::status));
    // Checks all workers first, so that a refusal does not leave the work half done.
    restarts.forEach(each -> each.check(force));
    if (dryRun) {
      restarts.forEach(WorkerRestart::preview);
      return ExitStatus.DONE;
    }
    for (int done = 0; done < restarts.size(); done++) {
      try {
        restarts.get(done).run(force, timeout);
      } catch (RuntimeFailure failed) {
        throw done == 0
            ? failed
            : new RuntimeFailure.Indeterminate(
                "%s of %s workers were restarted; %s"
                    .formatted(done, restarts.size(), failed.getMessage()));
      }
    }
    return ExitStatus.DONE;
  }

  private Duration timeout() {
    if (timeoutSeconds == null) {
      return force ? FORCED_TIMEOUT : DEFAULT_TIMEOUT;
    }
    if (timeoutSeconds < MIN_TIMEOUT_SECONDS || timeoutSeconds > MAX_TIMEOUT_SECONDS) {
      throw new ParameterException(
          spec.commandLine(),
          "--timeout must be %s to %s seconds but is %s"
              .formatted(MIN_TIMEOUT_SECONDS, MAX_TIMEOUT_SECONDS, timeoutSeconds));
    }
    return Duration.ofSeconds(timeoutSeconds);
  }

  /** Workers that are not ready come first, because the others may have to wait for them. */
  private List<WorkerRestart> select(Status status) {
    List<NodeInfo> workers =
        status.nodes().stream()
            .sorted(
                Comparator.comparing(RestartCommand::isReady)
                    .thenComparing(each -> each.node().id().value()))
            .map(NodeLine::node)
            .filter(each -> each.worker() && each.state() != NodeState.DOWN)
            .toList();
    List<WorkerRestart> selected =
        workers.stream()
            .filter(each -> all || each.id().value().equals(node))
            .map(each -> new WorkerRestart(endpoint, each, workers, spec.commandLine().getOut()))
            .toList();
    if (selected.isEmpty()) {
      List<String> names = workers.stream().map(each -> each.id().value()).sorted().toList();
      throw new RuntimeFailure.Invalid(
          names.isEmpty()
              ? "no worker of cluster %s is up; see `cusinart status`".formatted(status.cluster())
              : "there is no worker [%s] in cluster %s; there are %s"
                  .formatted(node, status.cluster(), String.join(", ", names)));
    }
    return selected;
  }

  private static boolean isReady(NodeLine line) {
    return line.reasons().stream().noneMatch(HealthIssue::blocking);
  }
}
