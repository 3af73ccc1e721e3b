package io.cusinart.cli;

import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;

/**
 * Commands that {@code cusinart --help} lists under one heading. Immutable.
 *
 * @param external the description of a command that this program does not have, by its name
 */
record CommandGroup(String heading, List<Class<?>> commands, Map<String, String> external) {

  private static final int NAME_COLUMNS = 13;

  static CommandGroup of(String heading, Class<?>... commands) {
    return new CommandGroup(heading, List.of(commands), Map.of());
  }

  CommandGroup withExternal(String name, String description) {
    return new CommandGroup(heading, commands, Map.of(name, description));
  }

  /** Returns the heading, and each command with the first paragraph of its description. */
  String render(Help help) {
    int width = help.commandSpec().usageMessage().width();
    TextTable table =
        TextTable.forColumns(
            help.colorScheme(),
            new Column(NAME_COLUMNS, 2, Column.Overflow.SPAN),
            new Column(width - NAME_COLUMNS, 1, Column.Overflow.WRAP));
    table.indentWrappedLines = 0;
    for (Class<?> each : commands) {
      Command command = each.getAnnotation(Command.class);
      table.addRowValues(command.name(), command.description()[0]);
    }
    external.forEach((name, description) -> table.addRowValues(name, description));
    return "%n%s:%n%s".formatted(heading, table);
  }
}
