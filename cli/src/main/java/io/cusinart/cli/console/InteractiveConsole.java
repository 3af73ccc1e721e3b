package io.cusinart.cli.console;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.console.ConfigurationView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;

/**
 * A console on a terminal, with history and completion. Not thread-safe.
 *
 * <p>Errors of the node are printed without ending the console, since the next command may reach
 * the node after a restart.
 */
final class InteractiveConsole {

  private static final String PROMPT = "Command> ";
  private static final List<String> COMMANDS =
      List.of("get", "set", "reset", "list", "help", "history", "exit");
  private static final Path HISTORY = Path.of(".cusinart_history");

  private final ConsoleRouter client;
  private final UnaryOperator<String> withOptions;

  /** Creates a console that adds the options of this process to every command. */
  InteractiveConsole(ConsoleRouter client, UnaryOperator<String> withOptions) {
    this.client = client;
    this.withOptions = withOptions;
  }

  /** Reads and carries out commands until the end of input. Blocks. */
  void run() throws IOException {
    try (Terminal terminal = TerminalBuilder.builder().system(true).build()) {
      LineReader reader =
          LineReaderBuilder.builder()
              .terminal(terminal)
              .variable(
                  LineReader.HISTORY_FILE,
                  Path.of(System.getProperty("user.home")).resolve(HISTORY))
              // The node interprets quotes and backslashes, and ! is an ordinary character.
              .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
              .completer((_, line, candidates) -> complete(line, candidates))
              .build();
      for (String line = readLine(reader, PROMPT);
          line != null && !CtlCommand.isEnd(line);
          line = readLine(reader, PROMPT)) {
        execute(line, reader);
      }
    }
  }

  private static @Nullable String readLine(LineReader reader, String prompt) {
    while (true) {
      try {
        return reader.readLine(prompt);
      } catch (UserInterruptException _) {
        // Ctrl-C discards the line; Ctrl-D ends the console.
      } catch (EndOfFileException _) {
        return null;
      }
    }
  }

  private void execute(String line, LineReader reader) {
    try {
      ConfigurationView view = client.ask(withOptions.apply(line));
      if (view.kind() == ConfigurationView.Kind.ASKS) {
        String question = String.join(" ", view.lines()) + " [y/N] ";
        String answer = readLine(reader, question);
        if (answer == null || !answer.strip().matches("(?i)y|yes")) {
          return;
        }
        view = client.ask(withOptions.apply(line) + " --yes");
      }
      view.lines().forEach(each -> reader.getTerminal().writer().println(each));
    } catch (RuntimeFailure failed) {
      reader.getTerminal().writer().println(failed.getMessage());
    }
    reader.getTerminal().flush();
  }

  private void complete(ParsedLine line, List<Candidate> candidates) {
    Stream<String> words =
        switch (line.wordIndex()) {
          case 0 -> COMMANDS.stream();
          case 1 -> completeArgument(line.words().getFirst());
          default -> Stream.of("--all-nodes", "--yes");
        };
    words.map(Candidate::new).forEach(candidates::add);
  }

  private Stream<String> completeArgument(String command) {
    try {
      return switch (command) {
        case "get", "set", "reset" -> client.ask("keys").lines().stream();
        case "help", "list" ->
            client.ask("keys").lines().stream().map(key -> key.replaceAll("::.*", "")).distinct();
        default -> Stream.empty();
      };
    } catch (RuntimeFailure unavailable) {
      return Stream.empty();
    }
  }
}
