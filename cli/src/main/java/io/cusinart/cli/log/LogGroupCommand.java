package io.cusinart.cli.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The commands for one consumer group. The log's shard refuses a change while a processor holds the
 * group's lease, and fences a processor whose lease has run out.
 */
@Command(
    name = "group",
    mixinStandardHelpOptions = true,
    description = "Shows, moves or deletes a consumer group of the log of --log.",
    synopsisSubcommandLabel = "COMMAND")
final class LogGroupCommand implements Runnable {

  private static final String GROUP = "Name of the group.";

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "a command is missing");
  }

  @Command(
      name = "show",
      mixinStandardHelpOptions = true,
      description = "Prints the offset and the lag of a group, and whether a processor works.")
  void show(
      @Mixin LogTarget target, @Parameters(paramLabel = "GROUP", description = GROUP) String name) {
    try (target) {
      JsonNode status = find(target, name).findStatus().orElseThrow();
      print(target, name, status, describe(name, status));
    }
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = "Sets the next record of a group. Refused while a processor works.")
  void set(
      @Mixin LogTarget target,
      @Parameters(paramLabel = "GROUP", description = GROUP) String name,
      @Parameters(
              paramLabel = "OFFSET",
              description = "A number, first for the oldest record, or next for the end.")
          String offset,
      @Option(names = "--create", description = "Creates the group if it does not exist.")
          boolean create) {
    try (target) {
      ListedGroup group =
          create ? ListedGroup.of(target.listLogs(), target.log(), name) : find(target, name);
      commit(target, group, group.resolveOffset(offset));
    }
  }

  @Command(
      name = "skip",
      mixinStandardHelpOptions = true,
      description = "Skips the record at which a group stands. Refused while a processor works.")
  void skip(
      @Mixin LogTarget target,
      @Parameters(paramLabel = "GROUP", description = GROUP) String name,
      @Parameters(
              paramLabel = "OFFSET",
              description = "The offset of that record, so that a repeated command skips no other.")
          long offset) {
    try (target) {
      ListedGroup group = find(target, name);
      commit(target, group, group.offsetAfter(offset));
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Deletes a group, but no record. Refused while a processor works.")
  void delete(
      @Mixin LogTarget target, @Parameters(paramLabel = "GROUP", description = GROUP) String name) {
    try (target) {
      ListedGroup group = find(target, name);
      JsonNode last = group.findStatus().orElseThrow();
      var _ = change(target, group, "delete", LogTarget.object());
      print(target, name, last, "deleted group %s at offset %s".formatted(name, offsetOf(last)));
    }
  }

  private static ListedGroup find(LogTarget target, String name) {
    return ListedGroup.existing(target.listLogs(), target.log(), name);
  }

  /** Also prints the previous offset, with which a mistake can be undone. */
  private void commit(LogTarget target, ListedGroup group, long offset) {
    JsonNode status = change(target, group, "put", LogTarget.object().put("offset", offset));
    String before =
        group.findStatus().map(old -> " (was at %s)".formatted(offsetOf(old))).orElse("");
    print(target, group.name(), status, describe(group.name(), status) + before);
  }

  /** Is not retried, because a second attempt could undo the work of a processor in between. */
  private static JsonNode change(
      LogTarget target, ListedGroup group, String method, ObjectNode body) {
    Map<String, String> sameLog = Map.of("logId", group.log().path("logId").asText());
    return target.change(method, target.path("groups", group.name()), sameLog, body);
  }

  private static long offsetOf(JsonNode status) {
    return status.path("offset").asLong();
  }

  private static String describe(String name, JsonNode status) {
    JsonNode active = status.path("active");
    String processor = active.asBoolean() ? "a processor works" : "no processor works";
    return "group %s: offset %s, lag %s%s, %s"
        .formatted(
            name,
            offsetOf(status),
            status.path("lag"),
            status.has("expired") ? ", %s expired unread".formatted(status.path("expired")) : "",
            active.isMissingNode() ? "processor unknown until this node is upgraded" : processor);
  }

  private void print(LogTarget target, String name, JsonNode status, String text) {
    ObjectNode json = LogTarget.object().put("name", name);
    status.forEachEntry(json::set);
    spec.commandLine().getOut().println(target.json() ? json.toString() : text);
  }
}
