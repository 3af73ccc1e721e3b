package io.cusinart.cli.console;

import io.cusinart.cli.up.SupervisorConsole;
import io.cusinart.core.console.CommandTokenizer;
import io.cusinart.core.console.ConfigurationView;
import io.cusinart.core.console.ConsoleClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The consoles behind {@code ctl}: that of {@code up} for the module {@code Cluster}, a node's for
 * all else. Not thread-safe.
 */
final class ConsoleRouter implements AutoCloseable {

  /** The console of a node, at its socket or at its port. */
  record NodeConsole(Function<String, ConfigurationView> ask, Runnable close) {}

  private final Optional<ConsoleClient> supervisor;
  private final Supplier<NodeConsole> nodeSelector;
  private @Nullable NodeConsole node;

  /** Creates a router. With a supervisor, a node is selected only when a command needs one. */
  ConsoleRouter(Optional<ConsoleClient> supervisor, Supplier<NodeConsole> nodeSelector) {
    this.supervisor = supervisor;
    this.nodeSelector = nodeSelector;
    this.node = supervisor.isEmpty() ? nodeSelector.get() : null;
  }

  ConfigurationView ask(List<String> words) {
    return ask(CommandTokenizer.join(words));
  }

  ConfigurationView ask(String line) {
    if (supervisor.isEmpty()) {
      return askNode(line);
    }
    List<String> words = wordsOf(line);
    if (words.size() > 1
        && words.get(0).matches("get|set|reset|list|help")
        && words.get(1).matches(SupervisorConsole.MODULE + "(::.*)?")) {
      return supervisor.get().ask(line);
    }
    ConfigurationView reply = askNode(line);
    var lines = new ArrayList<>(reply.lines());
    if (reply.kind() == ConfigurationView.Kind.DONE && words.equals(List.of("help"))) {
      lines.add(1, "  " + SupervisorConsole.MODULE);
    } else if (words.equals(List.of("keys"))) {
      lines.addAll(0, supervisor.get().ask(line).lines());
    }
    return new ConfigurationView(reply.kind(), lines);
  }

  private static List<String> wordsOf(String line) {
    try {
      return CommandTokenizer.of(line).stream().filter(word -> !word.startsWith("--")).toList();
    } catch (IllegalArgumentException _) {
      return List.of(); // the node names the mistake
    }
  }

  private ConfigurationView askNode(String line) {
    if (node == null) {
      node = nodeSelector.get();
    }
    return node.ask().apply(line);
  }

  @Override
  public void close() {
    supervisor.ifPresent(ConsoleClient::close);
    if (node != null) {
      node.close().run();
    }
  }
}
