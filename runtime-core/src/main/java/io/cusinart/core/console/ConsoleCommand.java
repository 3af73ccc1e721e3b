package io.cusinart.core.console;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** A parsed command of the console. Immutable and pure. */
sealed interface ConsoleCommand {

  /** Number of changes that {@code history} prints by default. */
  int DEFAULT_HISTORY = 20;

  /** Shows the value of a setting, on this node or on all nodes. */
  record Get(SettingName name, boolean allNodes) implements ConsoleCommand {}

  /**
   * Changes a setting; {@code confirmed} if the user has already confirmed it with {@code --yes}.
   */
  record Put(SettingName name, List<String> arguments, boolean allNodes, boolean confirmed)
      implements ConsoleCommand {}

  /** Returns a setting to its configured value; {@code confirmed} as in {@link Put}. */
  record Reset(SettingName name, boolean allNodes, boolean confirmed) implements ConsoleCommand {}

  /** Lists the values of all modules, or of one, with their sources. */
  record ListValues(Optional<String> module, boolean allNodes) implements ConsoleCommand {}

  /** Lists all modules, or the keys of one module. */
  record Help(Optional<String> module) implements ConsoleCommand {}

  /** Lists the latest changes, of this node or of all nodes. */
  record History(int most, boolean allNodes) implements ConsoleCommand {}

  /** Lists the names of all settings, for completion. */
  record Keys() implements ConsoleCommand {}

  /** Does nothing: the line is empty or a comment that begins with {@code #}. */
  record Nothing() implements ConsoleCommand {}

  /**
   * Parses a command line. The options {@code --all-nodes} and {@code --yes} may stand anywhere
   * after the command.
   *
   * @throws IllegalArgumentException if the line is not a valid command; the message is one line
   *     with the correct syntax
   */
  static ConsoleCommand parse(String line) {
    List<String> words = CommandTokenizer.of(line);
    if (words.isEmpty() || words.getFirst().startsWith("#")) {
      return new Nothing();
    }
    Set<String> options = new TreeSet<>();
    List<String> rest = new ArrayList<>();
    for (String word : words.subList(1, words.size())) {
      (word.equals("--all-nodes") || word.equals("--yes") ? options : rest).add(word);
    }
    boolean allNodes = options.contains("--all-nodes");
    return switch (words.getFirst()) {
      case "get" -> new Get(name(rest, rest.size() == 1, "get MODULE::KEY"), allNodes);
      case "set" ->
          new Put(
              name(rest, rest.size() >= 2, "set MODULE::KEY VALUE"),
              List.copyOf(rest.subList(1, rest.size())),
              allNodes,
              options.contains("--yes"));
      case "reset" ->
          new Reset(
              name(rest, rest.size() == 1, "reset MODULE::KEY"),
              allNodes,
              options.contains("--yes"));
      case "list" -> new ListValues(atMostOne(rest, "list [MODULE]"), allNodes);
      case "help" -> new Help(atMostOne(rest, "help [MODULE]"));
      case "history" ->
          new History(
              atMostOne(rest, "history [NUMBER]")
                  .map(ConsoleCommand::number)
                  .orElse(DEFAULT_HISTORY),
              allNodes);
      case "keys" -> new Keys();
      default ->
          throw new IllegalArgumentException(
              "unknown command [%s]; the commands are get, set, reset, list, help, history"
                  .formatted(RecordConfigurator.clip(words.getFirst())));
    };
  }

  /** Returns whether a node that receives this line may change a setting. */
  static boolean changes(String line) {
    try {
      ConsoleCommand command = parse(line);
      return command instanceof Put || command instanceof Reset;
    } catch (IllegalArgumentException invalid) {
      return false;
    }
  }

  private static SettingName name(List<String> rest, boolean valid, String form) {
    if (!valid) {
      throw wrongForm(form);
    }
    return FileKeys.resolve(rest.getFirst());
  }

  private static Optional<String> atMostOne(List<String> rest, String form) {
    if (rest.size() > 1) {
      throw wrongForm(form);
    }
    return rest.stream().findFirst();
  }

  private static IllegalArgumentException wrongForm(String form) {
    return new IllegalArgumentException("the syntax is `%s'".formatted(form));
  }

  private static int number(String word) {
    if (!word.matches("[0-9]{1,4}")) {
      throw new IllegalArgumentException(
          "the number of changes must be from 0 to 9999 but is [%s]"
              .formatted(RecordConfigurator.clip(word)));
    }
    return Integer.parseInt(word);
  }
}
