package io.cusinart.cli.up;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.console.CommandTokenizer;
import io.cusinart.core.console.ConfigurationView;
import io.cusinart.core.console.ConsoleServer;
import io.cusinart.core.console.ConsoleSocket;
import io.cusinart.core.console.RecordConfigurator;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.healing.plan.ProvisionedNodes;
import io.cusinart.healing.plan.RecoveryStep;
import io.cusinart.healing.plan.RecoveryStep.AddNode;
import io.cusinart.healing.plan.RecoveryStep.RemoveNode;
import io.cusinart.healing.plan.RecoveryStep.RestartNode;
import io.cusinart.healing.plan.ScalingPolicy;
import io.cusinart.process.ProcessFailure;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The commands at {@code up.sock}: the module {@code Cluster} for people, and those of reconcilers
 * and drills. Thread-safe.
 */
public final class SupervisorConsole implements ConsoleServer.CommandHandler {

  /** File name of the socket in the directory of {@code up}. */
  public static final String SOCKET = "up.sock";

  /** Name of the module whose settings belong to {@code up}, not to a node. */
  public static final String MODULE = "Cluster";

  private static final String NODES = MODULE + "::Nodes";
  private static final String ALLOWED = "a whole number from 1 to " + ScalingPolicy.MAX_NODES;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final SupervisorProvisioner provisioner;
  private final FaultInjector faults;

  /** Creates the handler of the commands. */
  public SupervisorConsole(SupervisorProvisioner provisioner, FaultInjector faults) {
    this.provisioner = provisioner;
    this.faults = faults;
  }

  /** Starts to listen in the directory of {@code up}. */
  public ConsoleServer listenIn(Path directory) {
    return ConsoleServer.startAt(ConsoleSocket.in(directory, SOCKET), this);
  }

  @Override
  public ConfigurationView answer(String line, String who) {
    try {
      List<String> words =
          CommandTokenizer.of(line).stream()
              .filter(word -> !word.matches("--yes|--all-nodes"))
              .toList();
      return ConfigurationView.done(words.isEmpty() ? List.of() : execute(words).lines().toList());
    } catch (IllegalArgumentException
        | RuntimeFailure
        | UncheckedIOException
        | ProcessFailure refused) {
      return ConfigurationView.refused(String.valueOf(refused.getMessage()));
    }
  }

  /** Selects a command by its name and its number of arguments. */
  private String execute(List<String> words) {
    return switch (words.getFirst() + "/" + (words.size() - 1)) {
      case "get/1" -> getNodes(words.get(1));
      case "set/2" -> setNodes(words.get(1), words.get(2));
      case "help/0", "help/1" -> MODULE + ":\n  Nodes  number of nodes that `up` runs; " + ALLOWED;
      case "keys/0" -> NODES;
      case "observe/0" -> JSON.valueToTree(provisioner.observeNodes()).toPrettyString();
      case "add/1" -> applyStep(words.get(1), new AddNode());
      case "remove/2" -> applyStep(words.get(1), new RemoveNode(words.get(2)));
      case "restart/3" ->
          applyStep(words.get(1), new RestartNode(words.get(2), Long.parseLong(words.get(3))));
      case "fault/2" -> faults.injectFault(words.get(1), words.get(2));
      case "relay/1" -> faults.relayClient(Long.parseLong(words.get(1)));
      default ->
          throw new IllegalArgumentException(
              "the syntax is `get %s' or `set %s NUMBER'".formatted(NODES, NODES));
    };
  }

  private String applyStep(String version, RecoveryStep step) {
    return provisioner.applyStep(version, step) ? "applied" : "stale";
  }

  private String getNodes(String name) {
    requireKnown(name);
    ProvisionedNodes nodes = provisioner.observeNodes();
    return Integer.toString(nodes.requested() > 0 ? nodes.requested() : nodes.count());
  }

  private String setNodes(String name, String value) {
    requireKnown(name);
    int count = value.matches("[0-9]{1,9}") ? Integer.parseInt(value) : 0;
    if (count < 1 || count > ScalingPolicy.MAX_NODES) {
      throw new IllegalArgumentException(
          "%s must be %s but is [%s]".formatted(NODES, ALLOWED, HealthIssue.oneLine(value, 80)));
    }
    provisioner.requestNodes(count);
    return NODES
        + " is now "
        + count
        + ".\nNodes come and go one by one; `cusinart heal` shows the next step.";
  }

  private static void requireKnown(String name) {
    if (!name.equals(NODES)) {
      throw RecordConfigurator.unknownKey(
          MODULE, name.replace(MODULE + "::", ""), List.of("Nodes"));
    }
  }
}
