package io.cusinart.cli.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.internal.ControlCharacters;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.cli.terminal.PlainWriter;
import io.cusinart.cli.terminal.TextInput;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.state.operator.StateReply;
import io.cusinart.state.operator.StateRequest;
import io.cusinart.state.operator.StateRequest.Action;
import io.cusinart.state.operator.StateRequest.Reach;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows and changes replicated state through any node of the cluster. */
@Command(
    name = "state",
    mixinStandardHelpOptions = true,
    description = "Shows and changes the state that all nodes share. Values are JSON.",
    footer = {
      "",
      "  list [PREFIX]        lists the names with their kind and storage",
      "  get NAME             prints the value",
      "  set NAME VALUE       sets the value; --kind chooses the kind of a new name",
      "  incr NAME [NUMBER]   adds a number to a counter; default 1, may be negative",
      "  delete NAME          deletes a name of any kind on all nodes",
      "  watch NAME           prints the value and each change until Ctrl-C",
      "  conflicts [NAME]     lists versions written concurrently, or the names that have some",
      "  resolve NAME VALUE   replaces all versions by one value",
      "  history NAME         lists the conflicts that were resolved last",
      "",
      "VALUE may be - for stdin, or @FILE."
    })
public final class StateCommand implements Callable<Integer> {

  /** Time for the node's reply, longer than it waits for its disk or for other nodes. */
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(60);

  @Parameters(
      index = "0",
      paramLabel = "ACTION",
      description =
          "list, get, set, incr, delete, watch, conflicts, resolve or history; see below.")
  private Action action = Action.GET;

  @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "Name of the state.")
  private String name = "";

  @Parameters(index = "2", arity = "0..1", paramLabel = "VALUE", description = "The value as JSON.")
  private @Nullable String value;

  @Option(
      names = "--kind",
      defaultValue = "",
      description =
          "Kind of a new name: g-counter, pn-counter, or-set, or-map, lww-register, flag or"
              + " versioned.")
  private String kind = "";

  @Option(names = "--durable", description = "Stores a new name on the nodes' disks.")
  private boolean durable;

  @Option(
      names = "--reach",
      defaultValue = "local",
      paramLabel = "WHOM",
      description =
          "How many workers must confirm a change or are read from: local, majority or all;"
              + " default: ${DEFAULT-VALUE}.")
  private Reach reach = Reach.LOCAL;

  @Mixin private Endpoint endpoint = new Endpoint();

  @Option(names = "--json", description = "Prints lists as JSON instead of text.")
  private boolean json;

  @Spec private CommandSpec spec;

  /**
   * Makes the command accept negative numbers as values: a word that begins with {@code -} is a
   * parameter unless it is a known option.
   */
  @Spec
  void readNegativeNumbers(CommandSpec own) {
    own.parser().unmatchedOptionsArePositionalParams(true).caseInsensitiveEnumValuesAllowed(true);
  }

  @Override
  public Integer call() throws JsonProcessingException {
    if (name.isEmpty() && action != Action.CONFLICTS && action != Action.LIST) {
      throw misuse("NAME is missing");
    }
    String argument = readArgument();
    if (action == Action.WATCH) {
      watch();
    }
    try (OperatorClient client = endpoint.openClient()) {
      if (action == Action.LIST) {
        printAll(client);
      } else {
        show(send(client, request(argument, Duration.ZERO)));
      }
    }
    return ExitStatus.DONE;
  }

  private String send(OperatorClient client, StateRequest request) {
    String verb = request.action().verb();
    Duration timeout = request.timeout().plus(REPLY_TIMEOUT);
    StateReply reply =
        StateReply.parse(
            request.action().changes()
                ? client.change(StateRequest.SERVICE, verb, request.toJson(), timeout)
                : client.query(StateRequest.SERVICE, verb, request.toJson(), timeout));
    if (reply.partial()) {
      spec.commandLine()
          .getErr()
          .println(
              "cusinart state: this may be incomplete, because the node has not heard from all"
                  + " others yet; try again in a few seconds, or use --reach majority");
    }
    return reply.value();
  }

  /** Lists all names page by page, because one reply may not hold them all. */
  private void printAll(OperatorClient client) {
    var all = JsonNodeFactory.instance.arrayNode();
    String after = "";
    for (JsonNode page = readPage(client, after); !page.isEmpty(); page = readPage(client, after)) {
      page.forEach(json ? all::add : each -> print(entry(each)));
      after = page.get(page.size() - 1).get("name").asText();
    }
    if (json) {
      print(all.toString());
    }
  }

  private JsonNode readPage(OperatorClient client, String after) {
    String reply = send(client, request(after, Duration.ZERO));
    return CommandJson.read(reply, JsonNode.class);
  }

  private static String entry(JsonNode each) {
    return "%-13s %-8s %s%s"
        .formatted(
            each.get("kind").asText(),
            each.get("durable").asBoolean() ? "durable" : "default",
            ControlCharacters.mask(each.get("name").asText()),
            each.get("conflicting").asBoolean() ? " (conflicting versions)" : "");
  }

  private String readArgument() {
    return switch (action) {
      case SET, RESOLVE -> {
        if (value == null) {
          throw misuse("VALUE is missing");
        }
        yield TextInput.ofArgument(value);
      }
      case INCR -> value == null ? "1" : value;
      case GET, WATCH, CONFLICTS, HISTORY, LIST, DELETE -> {
        if (value != null) {
          throw misuse("unexpected argument [%s]".formatted(value));
        }
        yield "";
      }
    };
  }

  private ParameterException misuse(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private StateRequest request(String argument, Duration timeout) {
    return new StateRequest(action, name, kind, durable, argument, reach, timeout);
  }

  /**
   * Prints the value and every change, forever. If the node becomes unavailable, another one is
   * asked, since all have the same state.
   */
  private void watch() {
    String seen = "";
    long lastReplyNanos = System.nanoTime();
    while (true) {
      try (OperatorClient client = endpoint.openClient()) {
        while (true) {
          String now = send(client, request(seen, CHANGE_TIMEOUT));
          lastReplyNanos = System.nanoTime();
          if (!now.equals(seen)) {
            printJson(now);
          }
          seen = now;
        }
      } catch (RuntimeFailure.Unavailable gone) {
        if (System.nanoTime() - lastReplyNanos > RETRY_TIMEOUT.toNanos()) {
          throw gone;
        }
        LockSupport.parkNanos(RETRY_DELAY.toNanos());
      }
    }
  }

  private void print(String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(line);
    out.flush();
  }

  private void printJson(String value) {
    PlainWriter.verbatim(spec.commandLine().getOut()).println(value);
  }

  private void show(String reply) {
    if (action == Action.DELETE && !json) {
      print("deleted: " + entry(CommandJson.read(reply, JsonNode.class)));
    } else if (json || (action != Action.CONFLICTS && action != Action.HISTORY)) {
      printJson(reply);
    } else {
      CommandJson.read(reply, JsonNode.class).forEach(each -> print(historyLine(each)));
    }
  }

  private static String historyLine(JsonNode each) {
    if (each.isTextual()) {
      return each.asText();
    }
    String version =
        "%s %-12s %s"
            .formatted(each.get("at").asText(), each.get("node").asText(), each.get("value"));
    var lost = new StringBuilder();
    each.path("lost")
        .forEach(one -> lost.append(lost.isEmpty() ? "  lost: " : ", ").append(one.get("value")));
    return version + lost;
  }
}
