package io.cusinart.core.console;

import static io.cusinart.core.console.ConfigurationView.Kind.DONE;
import static io.cusinart.core.console.ConfigurationView.Kind.REFUSED;

import io.cusinart.core.operator.OperatorRequest;
import io.cusinart.core.services.Admin;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the commands of the console: takes a line of text, returns a view. Thread-safe and
 * independent of the socket.
 */
public final class ConsoleCommandHandler {

  private static final Logger LOG = LoggerFactory.getLogger(ConsoleCommandHandler.class);
  private static final SettingName STRATEGY = new SettingName("Scheduler", "Strategy");

  private final String node;
  private final Configurators modules;
  private final SharedSettings shared;
  private final PeerSettingsClient peers;

  /**
   * Creates a handler for the settings of one node.
   *
   * @param node the name of this node
   * @param shared publishes changes that were made for all nodes
   * @param peers forwards commands to the other nodes
   */
  public ConsoleCommandHandler(
      String node, Configurators modules, SharedSettings shared, PeerSettingsClient peers) {
    this.node = node;
    this.modules = modules;
    this.shared = shared;
    this.peers = peers;
  }

  /**
   * Carries out a command, or returns a refusal of one line with the reason. Blocks while files are
   * written and other nodes reply.
   *
   * @param who the user named in the history
   */
  public ConfigurationView answer(String line, String who) {
    return refuseOnFailure(() -> execute(ConsoleCommand.parse(line), who));
  }

  /** Accepts commands at the node port too, for as long as the node runs. */
  public void registerWith(Admin admin) {
    var _ = admin.register(RemoteConsole.SERVICE, new RemoteConsole(this));
  }

  private ConfigurationView execute(ConsoleCommand command, String who) {
    return switch (command) {
      case ConsoleCommand.Get(SettingName name, boolean allNodes) ->
          allNodes ? getOfAll(name) : get(name);
      case ConsoleCommand.Put put -> put.allNodes() ? setOfAll(put, who) : setOfOne(put, who);
      case ConsoleCommand.Reset reset -> reset(reset, who);
      case ConsoleCommand.ListValues(Optional<String> module, boolean allNodes) ->
          allNodes ? listOfAll(module) : list(module);
      case ConsoleCommand.Help(Optional<String> module) ->
          ConfigurationView.done(module.map(this::helpOf).orElseGet(this::help));
      case ConsoleCommand.History(int most, boolean allNodes) ->
          allNodes ? historyOfAll(most) : history(most);
      case ConsoleCommand.Keys _ -> ConfigurationView.done(names());
      case ConsoleCommand.Nothing _ -> ConfigurationView.done(List.of());
    };
  }

  /** Returns the value of a setting of this node. */
  ConfigurationView get(SettingName name) {
    return refuseOnFailure(() -> ConfigurationView.done(List.of(modules.get(name))));
  }

  /** Changes a setting of this node, or asks for confirmation. */
  ConfigurationView set(ConsoleCommand.Put put, String who) {
    return refuseOnFailure(() -> {
      Optional<String> question = openQuestion(put);
      return question.map(ConfigurationView::asks).orElseGet(() -> change(put, who));
    });
  }

  private Optional<String> openQuestion(ConsoleCommand.Put put) {
    Change change = modules.check(put.name(), put.arguments());
    return change.question().filter(_ -> !put.confirmed());
  }

  private ConfigurationView change(ConsoleCommand.Put put, String who) {
    return report(put.name(), modules.set(put.name(), put.arguments(), who));
  }

  private static ConfigurationView report(SettingName name, Change change) {
    var lines = new ArrayList<String>();
    lines.add("%s is now %s.".formatted(name, change.value()));
    change.restarts().ifPresent(part -> lines.add("Restarting %s.".formatted(part)));
    return ConfigurationView.done(lines);
  }

  private ConfigurationView setOfOne(ConsoleCommand.Put put, String who) {
    ConfigurationView view = set(put, who);
    if (view.kind() != DONE || !put.name().equals(STRATEGY)) {
      return view;
    }
    var lines = new ArrayList<>(view.lines());
    lines.add("It applies to the tasks that this node submits; for programs, add --all-nodes.");
    return ConfigurationView.done(lines);
  }

  /** Validates a reset on this node first, as {@link #setOfAll} does a change. */
  private ConfigurationView reset(ConsoleCommand.Reset reset, String who) {
    SettingName name = reset.name();
    // A value can be reset although its module or key is gone.
    if (!modules.saved().containsKey(name) && shared.findValue(name).isEmpty()) {
      var _ = modules.get(name);
    }
    Optional<String> question = modules.checkReset(name).flatMap(Change::question);
    if (question.isPresent() && !reset.confirmed()) {
      return ConfigurationView.asks(question.get());
    }
    if (!reset.allNodes()) {
      return resetHere(name, who);
    }
    String by = "%s at %s".formatted(who, node);
    return changeAll(
        RemoteConsole.forward(List.of("reset", name.toString(), "--yes"), by),
        () -> resetHere(name, who),
        () -> shared.publishReset(name, by));
  }

  private ConfigurationView resetHere(SettingName name, String who) {
    shared.stopRetrying(name);
    return modules
        .reset(name, who)
        .map(change -> report(name, change))
        .orElseGet(() -> ConfigurationView.done(List.of(name + " has its configured value.")));
  }

  private ConfigurationView list(Optional<String> module) {
    Stream<DynamicConfigurator> listed =
        module
            .map(each -> Stream.of(modules.find(each)))
            .orElseGet(modules.modules().values()::stream);
    return ConfigurationView.done(
        listed.flatMap(ConsoleCommandHandler::namesOf).map(shared.sources()::describe).toList());
  }

  private ConfigurationView listOfAll(Optional<String> module) {
    PeerSettingsClient.Reply own = reply(list(module));
    List<String> words = Stream.concat(Stream.of("list"), module.stream()).toList();
    var replies = new ArrayList<>(peers.ask(RemoteConsole.forward(words, node)));
    replies.add(own);
    return merge(replies);
  }

  /** Returns the latest changes of this node, oldest first. */
  ConfigurationView history(int most) {
    return ConfigurationView.done(
        modules.history(Math.max(0, most)).stream().map(ChangeHistory.Entry::text).toList());
  }

  private ConfigurationView historyOfAll(int most) {
    var replies = new ArrayList<>(peers.ask(new OperatorRequest.GetHistory(most)));
    replies.add(reply(history(most)));
    return merge(replies);
  }

  private ConfigurationView getOfAll(SettingName name) {
    var replies = new ArrayList<>(peers.ask(new OperatorRequest.GetSetting(name.toString())));
    replies.add(reply(get(name)));
    return merge(replies);
  }

  /**
   * Changes a setting on all nodes. This node validates the change first, so that an invalid one is
   * not forwarded, and applies it last, because that may restart its connections.
   */
  private ConfigurationView setOfAll(ConsoleCommand.Put put, String who) {
    Change change = modules.check(put.name(), put.arguments());
    if (change.question().isPresent() && !put.confirmed()) {
      return ConfigurationView.asks(change.question().get());
    }
    String by = "%s at %s".formatted(who, node);
    List<String> shown = Configurators.wordsOf(change.value());
    return changeAll(
        new OperatorRequest.SetSetting(put.name().toString(), shown, by),
        () -> set(put, who),
        () -> shared.publish(put.name(), modules.get(put.name()), by));
  }

  /** Changes the other nodes, then this one, and then tells those that were not reached. */
  private ConfigurationView changeAll(
      OperatorRequest forOthers, Supplier<ConfigurationView> here, Runnable publish) {
    var replies = new ArrayList<>(peers.ask(forOthers));
    ConfigurationView own = refuseOnFailure(here);
    replies.add(reply(own));
    if (own.kind() == DONE) {
      publish.run();
    }
    return merge(replies);
  }

  private PeerSettingsClient.Reply reply(ConfigurationView view) {
    return new PeerSettingsClient.Reply(node, view.kind() == DONE, view.lines());
  }

  private static ConfigurationView merge(List<PeerSettingsClient.Reply> replies) {
    replies.sort(Comparator.comparing(PeerSettingsClient.Reply::node));
    boolean done = replies.stream().allMatch(PeerSettingsClient.Reply::done);
    List<String> lines =
        replies.stream()
            .flatMap(each -> each.lines().stream().map(line -> each.node() + ": " + line))
            .toList();
    return new ConfigurationView(done ? DONE : REFUSED, lines);
  }

  private List<String> help() {
    var lines = new ArrayList<String>();
    lines.add("Modules:");
    modules.modules().keySet().forEach(module -> lines.add("  " + module));
    lines.add("Type `help <module_name>' for more information.");
    return lines;
  }

  private List<String> helpOf(String module) {
    var found = modules.find(module);
    var lines = new ArrayList<String>();
    lines.add(found.name() + ":");
    found.keys().forEach((key, help) -> lines.add("  %s  %s".formatted(key, help)));
    return lines;
  }

  private List<String> names() {
    return modules.modules().values().stream()
        .flatMap(ConsoleCommandHandler::namesOf)
        .map(SettingName::toString)
        .toList();
  }

  private static Stream<SettingName> namesOf(DynamicConfigurator module) {
    return module.keys().keySet().stream().map(key -> new SettingName(module.name(), key));
  }

  /** Runs a command and turns the exceptions of an invalid or failed change into a refusal. */
  static ConfigurationView refuseOnFailure(Supplier<ConfigurationView> command) {
    try {
      return command.get();
    } catch (IllegalArgumentException refused) {
      return ConfigurationView.refused(String.valueOf(refused.getMessage()));
    } catch (UncheckedIOException notStored) {
      return ConfigurationView.refused(String.valueOf(notStored.getMessage()));
    } catch (IllegalStateException notApplied) {
      LOG.error("A change failed", notApplied);
      return ConfigurationView.refused(String.valueOf(notApplied.getMessage()));
    }
  }
}
