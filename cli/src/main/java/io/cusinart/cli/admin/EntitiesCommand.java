package io.cusinart.cli.admin;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.ServiceDirectory;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.cli.terminal.PlainWriter;
import io.cusinart.cli.terminal.Terminals;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.support.text.ShellWords;
import io.cusinart.sharding.BackupFile;
import io.cusinart.sharding.entity.DueEntity;
import io.cusinart.sharding.entity.EntityAdmin;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Inspects, backs up and restores stored entities. */
@Command(
    name = "entities",
    mixinStandardHelpOptions = true,
    description = "Inspects, backs up and restores the stored entities of a running cluster.",
    footer = {
      "",
      "  count           prints the number of entities of each type",
      "  list TYPE       prints the ids",
      "  overdue [TYPE]  prints the entities whose due time has passed",
      "  show TYPE ID    prints the stored state as JSON",
      "  delete TYPE ID  deletes the entity",
      "  backup FILE     writes a copy of all entities",
      "  restore FILE    sets all entities of such a copy; others are unchanged",
      "",
      "FILE may be - for stdout or stdin."
    })
public final class EntitiesCommand implements Callable<Integer> {

  private static final String SERVICE = "stored-entities";
  private static final String NONE = "this cluster has no stored entities";
  private static final int PAGE_SIZE = 1_000;
  private static final String OVERDUE_ROW = "%-24s %-24s %s%n";

  /** The actions, with the number of their arguments. */
  private enum Action {
    COUNT(0),
    LIST(1),
    OVERDUE(1),
    SHOW(2),
    DELETE(2),
    BACKUP(1),
    RESTORE(1);

    private final int arity;

    Action(int arity) {
      this.arity = arity;
    }
  }

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ACTION",
      description = "See below; default: count.")
  private Action action = Action.COUNT;

  @Parameters(index = "1..*", arity = "0..*", paramLabel = "ARGUMENT", description = "See below.")
  private List<String> arguments = new ArrayList<>();

  @Mixin private Endpoint endpoint = new Endpoint();

  @Spec private CommandSpec spec;

  @Spec
  void acceptLowerCaseActions(CommandSpec own) {
    own.parser().caseInsensitiveEnumValuesAllowed(true);
  }

  @Override
  public Integer call() {
    boolean allTypes = action == Action.OVERDUE && arguments.isEmpty();
    if (arguments.size() != action.arity && !allTypes) {
      throw new ParameterException(
          spec.commandLine(),
          "wrong number of arguments for " + action.name().toLowerCase(Locale.ROOT));
    }
    PrintWriter out = spec.commandLine().getOut();
    try (OperatorClient client = endpoint.openClient()) {
      if (!runIfOpen(client, out) && !runOnAnyWorker(client.status(), out)) {
        reportThatNoneWasUsed(out);
      }
    }
    out.flush();
    return ExitStatus.DONE;
  }

  /** Returns false if the node has not opened the entities, which start on first use. */
  private boolean runIfOpen(OperatorClient node, PrintWriter out) {
    boolean open = ServiceDirectory.lists(node.services(), SERVICE);
    if (open) {
      run(EntityAdmin.of(node), out);
    }
    return open;
  }

  /** Returns false only if it is certain that no worker has opened the entities. */
  private boolean runOnAnyWorker(Status status, PrintWriter out) {
    List<NodeInfo> workers =
        status.nodes().stream().map(NodeLine::node).filter(NodeInfo::worker).toList();
    for (NodeInfo each : workers) {
      if (each.state() == NodeState.UP
          && endpoint.askAt(each.address(), client -> runIfOpen(client, out))) {
        return true;
      }
    }
    if (workers.isEmpty() || workers.stream().anyMatch(each -> each.state() != NodeState.UP)) {
      throw new RuntimeFailure.Unavailable(
          "no worker that is up has stored entities, but others may; see `cusinart status`",
          Duration.ofSeconds(1));
    }
    return false;
  }

  private void reportThatNoneWasUsed(PrintWriter out) {
    switch (action) {
      case COUNT -> out.println(NONE);
      case LIST, OVERDUE -> printNotice(NONE);
      case SHOW, DELETE, BACKUP -> throw new RuntimeFailure.Invalid(NONE);
      case RESTORE ->
          throw new RuntimeFailure.Invalid(
              "this cluster has not used entities yet; start it with `--service entities`, or run a program that sends a command to one, and repeat the restore");
    }
  }

  /** A notice is no error, because the last entity of a type may have been deleted. */
  private void printNotice(String text) {
    spec.commandLine().getErr().printf("%s%n", text).flush();
  }

  private String describeUnknownType(Set<String> known) {
    return known.isEmpty()
        ? NONE
        : "no entity has the type [%s]; the types are %s".formatted(arguments.getFirst(), known);
  }

  private static void printCounts(Map<String, Long> counts, PrintWriter out) {
    if (counts.isEmpty()) {
      out.println(NONE);
    } else {
      out.printf("%-24s %s%n", "TYPE", "ENTITIES");
      counts.forEach((type, count) -> out.printf("%-24s %s%n", type, count));
    }
  }

  private void run(EntityAdmin entities, PrintWriter out) {
    switch (action) {
      case COUNT -> printCounts(entities.count(), out);
      // A script needs the exact ids.
      case LIST ->
          list(
              entities,
              arguments.getFirst(),
              Terminals.interactive() ? out : PlainWriter.verbatim(out));
      case OVERDUE -> listOverdue(entities, out);
      case SHOW ->
          PlainWriter.verbatim(out)
              .println(
                  entities
                      .show(arguments.getFirst(), arguments.getLast())
                      .orElseThrow(() -> notFound(entities)));
      case DELETE -> {
        if (!entities.delete(arguments.getFirst(), arguments.getLast())) {
          throw notFound(entities);
        }
        out.println("deleted");
      }
      case BACKUP -> {
        Path file = Path.of(arguments.getFirst());
        boolean quiet = BackupFile.isStandardOutput(file);
        long count = entities.backup(file);
        if (!quiet) {
          out.println("entities written to " + file + ": " + count);
        }
      }
      case RESTORE ->
          out.println("entities restored: " + entities.restore(Path.of(arguments.getFirst())));
    }
  }

  private void list(EntityAdmin entities, String type, PrintWriter out) {
    List<String> first = entities.list(type, null, PAGE_SIZE);
    if (first.isEmpty()) {
      printNotice(describeUnknownType(entities.count().keySet()));
    }
    for (List<String> page = first;
        !page.isEmpty() && !out.checkError();
        page = entities.list(type, page.getLast(), PAGE_SIZE)) {
      page.forEach(out::println);
    }
  }

  private void listOverdue(EntityAdmin entities, PrintWriter out) {
    Set<String> known = entities.count().keySet();
    if (known.isEmpty() || !known.containsAll(arguments)) {
      printNotice(describeUnknownType(known));
      return;
    }
    out.printf(OVERDUE_ROW, "TYPE", "DUE", "ID");
    for (String type : arguments.isEmpty() ? known : arguments) {
      DueEntity after = null;
      do {
        List<DueEntity> page = entities.due(type, after, PAGE_SIZE);
        page.forEach(each -> out.printf(OVERDUE_ROW, type, each.time(), each.id()));
        after = page.size() < PAGE_SIZE ? null : page.getLast();
      } while (after != null && !out.checkError());
    }
  }

  private RuntimeFailure notFound(EntityAdmin entities) {
    Set<String> known = entities.count().keySet();
    String advice =
        known.contains(arguments.getFirst())
            ? "see `cusinart entities list %s`".formatted(ShellWords.quote(arguments.getFirst()))
            : describeUnknownType(known);
    return new RuntimeFailure.Invalid(
        "[%s] does not exist; %s".formatted(String.join("/", arguments), advice));
  }
}
