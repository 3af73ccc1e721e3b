package io.cusinart.cli.admin;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.remote.WorkerQueries;
import io.cusinart.cli.remote.WorkerQueries.Answer;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.operator.debug.ProgramThreads;
import io.cusinart.core.operator.debug.StackCommands;
import io.cusinart.core.operator.debug.StackCommands.Attempt;
import io.cusinart.core.submission.jobs.JobStatus;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints the stack of a running task, and those of the tasks that it has submitted. */
@Command(
    name = "stack",
    mixinStandardHelpOptions = true,
    description = "Shows the stack of a running task and of its nested tasks, across nodes.")
public final class StackCommand implements Callable<Integer> {
  private static final int MAX_TASKS = 100;
  private static final int MAX_INDENT = 20;

  @Parameters(
      arity = "0..1",
      paramLabel = "TASK",
      description =
          "Id of the task, such as t-1f2e3d-42. Default: all tasks that programs have submitted.")
  private @Nullable String task;

  @Option(
      names = "--threads",
      description =
          "Also shows who holds the locks that tasks wait for, and the other threads that run a program's code, including virtual ones.")
  private boolean threads;

  @Mixin private Endpoint endpoint = new Endpoint();
  @Spec private CommandSpec spec;

  /** A task in the tree, with its distance from the root. */
  private record Branch(String task, int depth) {}

  @Override
  public Integer call() {
    List<String> asked = task == null ? List.of() : List.of(TaskId.parse(task).toString());
    var workers = new WorkerQueries(endpoint, spec.commandLine().getErr());
    List<Answer<Attempt>> all = query(workers, List.of());
    List<Answer<Attempt>> roots =
        asked.isEmpty()
            ? all.stream().filter(each -> each.reply().parent().isEmpty()).toList()
            : query(workers, asked);
    if (roots.isEmpty() && asked.isEmpty()) {
      spec.commandLine().getOut().println("no task is running");
    } else if (roots.isEmpty()) {
      throw new RuntimeFailure.Invalid(
          "no worker runs task %s; it has ended or waits on its submitter, see `cusinart why %s`"
              .formatted(task, task));
    } else {
      printTasks(workers, treeOf(roots, all));
    }
    if (threads) {
      printThreads(workers);
    }
    return ExitStatus.DONE;
  }

  private void printTasks(WorkerQueries workers, List<Branch> tree) {
    List<Branch> shown = tree.subList(0, Math.min(tree.size(), MAX_TASKS));
    List<Answer<Attempt>> stacks = query(workers, shown.stream().map(Branch::task).toList());
    for (Branch branch : shown) {
      stacks.stream()
          .filter(each -> each.reply().task().equals(branch.task()))
          .forEach(each -> print(each, branch.depth()));
    }
    if (tree.size() > shown.size()) {
      spec.commandLine().getOut().printf("and %s more tasks%n", tree.size() - shown.size());
    }
  }

  private void printThreads(WorkerQueries workers) {
    PrintWriter out = spec.commandLine().getOut();
    for (Answer<ProgramThreads.Shown[]> answer :
        workers.askThoseThatAccept(
            StackCommands.SERVICE, StackCommands.THREADS, Map.of(), ProgramThreads.Shown[].class)) {
      out.printf(
          "%nlocks and other threads on %s:%s%n",
          answer.worker().id(), answer.reply().length == 0 ? " none" : "");
      for (ProgramThreads.Shown thread : answer.reply()) {
        out.printf(
            "%s%s, %s%s%n",
            thread.name(),
            thread.count() > 1 ? " and %s alike".formatted(thread.count() - 1) : "",
            thread.state(),
            thread.lock().isEmpty()
                ? ""
                : " on %s, which %s holds".formatted(thread.lock(), thread.holder()));
        thread.frames().forEach(frame -> out.printf("    at %s%n", frame));
      }
    }
  }

  private static List<Answer<Attempt>> query(WorkerQueries workers, List<String> tasks) {
    return workers
        .askAll(
            StackCommands.SERVICE,
            StackCommands.LIST,
            new StackCommands.Query(tasks),
            Attempt[].class)
        .stream()
        .flatMap(answer ->
            Arrays.stream(answer.reply()).map(each -> new Answer<>(answer.worker(), each)))
        .sorted(Comparator.comparingLong(each -> TaskId.parse(each.reply().task()).sequence()))
        .toList();
  }

  /** Returns the roots and their descendants in depth-first order. */
  private static List<Branch> treeOf(List<Answer<Attempt>> roots, List<Answer<Attempt>> all) {
    Map<String, List<Attempt>> children =
        all.stream().map(Answer::reply).collect(Collectors.groupingBy(Attempt::parent));
    var open = new ArrayDeque<Branch>();
    roots.forEach(root -> open.add(new Branch(root.reply().task(), 0)));
    var visited = new LinkedHashMap<String, Branch>();
    while (!open.isEmpty()) {
      Branch next = open.removeFirst();
      if (visited.putIfAbsent(next.task(), next) == null) {
        children
            .getOrDefault(next.task(), List.of())
            .reversed()
            .forEach(child -> open.addFirst(new Branch(child.task(), next.depth() + 1)));
      }
    }
    return List.copyOf(visited.values());
  }

  private void print(Answer<Attempt> answer, int depth) {
    PrintWriter out = spec.commandLine().getOut();
    Attempt attempt = answer.reply();
    String indent = "  ".repeat(Math.min(depth, MAX_INDENT));
    out.printf(
        "%s%s on %s, %s%s%s%n",
        indent,
        attempt.running() == null ? attempt.task() : attempt.running().task(),
        answer.worker().id(),
        attempt.state(),
        detailsOf(attempt),
        attempt.computation().isEmpty() ? "" : ": " + attempt.computation());
    attempt.frames().forEach(frame -> out.printf("%s    at %s%n", indent, frame));
  }

  private static String detailsOf(Attempt attempt) {
    StackCommands.Running running = attempt.running();
    if (running == null) {
      return attempt.inputs() > 1 ? ", a batch of " + attempt.inputs() : "";
    }
    return ", started %s ago%s%s"
        .formatted(
            JobStatus.formatMillis(running.millis()),
            running.input().isEmpty() ? "" : ", " + running.input(),
            attempt.inputs() > 1 ? ", in a batch of " + attempt.inputs() : "");
  }
}
