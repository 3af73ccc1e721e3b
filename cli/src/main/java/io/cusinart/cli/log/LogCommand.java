package io.cusinart.cli.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.cli.node.LogServeCommand;
import io.cusinart.sharding.BackupFile;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands of the commit log. */
@Command(
    name = "log",
    mixinStandardHelpOptions = true,
    description = "Serves and uses durable, replicated logs of records.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      LogServeCommand.class,
      LogProduceCommand.class,
      LogConsumeCommand.class,
      LogGroupCommand.class,
      LogDumpCommand.class
    })
public final class LogCommand implements Runnable {

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "a command is missing");
  }

  @Command(
      name = "create",
      mixinStandardHelpOptions = true,
      description = "Creates the log of --log, or changes its settings.")
  void create(
      @Mixin LogTarget target,
      @Option(
              names = "--retain-bytes",
              paramLabel = "N",
              description = "Deletes the oldest records beyond this size; 0 keeps all.")
          @Nullable Long bytes,
      @Option(
              names = "--retain-millis",
              paramLabel = "N",
              description = "Deletes records after this time; 0 keeps all.")
          @Nullable Long millis,
      @Option(
              names = "--segment-bytes",
              paramLabel = "N",
              description = "Size at which a new file begins. Default: 64 MiB.")
          @Nullable Long segmentBytes) {
    ObjectNode settings =
        LogTarget.object()
            .put("retainBytes", bytes)
            .put("retainMillis", millis)
            .put("segmentBytes", segmentBytes);
    try (target) {
      JsonNode log = target.change("put", target.namedPath(), settings);
      print(target, log, () -> printLogs(List.of(log)));
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Deletes the log of --log with its records and groups.")
  void delete(@Mixin LogTarget target) {
    try (target) {
      JsonNode log = target.change("delete", target.namedPath(), LogTarget.object());
      long records = log.path("next").asLong() - log.path("first").asLong();
      print(target, log, () -> out().printf("deleted %s with %s records%n", target.log(), records));
    }
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Lists the logs, and their groups with their lag.")
  void list(@Mixin LogTarget target) {
    try (target) {
      JsonNode reply = target.get(List.of("logs"), Map.of());
      print(target, reply, () -> printLogs(reply.path("logs")));
    }
  }

  @Command(
      name = "servers",
      mixinStandardHelpOptions = true,
      description = "Lists the addresses for HTTP and gRPC, and marks the leader of the log.")
  void servers(@Mixin LogTarget target) {
    try (target) {
      JsonNode reply = target.get(List.of("servers"), Map.of("log", target.log()));
      print(target, reply, () -> reply.path("servers").forEach(this::printServer));
    }
  }

  @Command(
      name = "backup",
      mixinStandardHelpOptions = true,
      description =
          "Copies all logs, or that of --log, with their settings and groups, while they are in use.")
  void backup(
      @Mixin LogTarget target,
      @Parameters(paramLabel = "FILE", description = "The backup; - for stdout.") Path file) {
    try (target) {
      List<JsonNode> logs = LogBackup.write(target, file, spec.commandLine().getErr()::println);
      if (!BackupFile.isStandardOutput(file)) {
        printCopied(target, "saved", logs);
      }
    }
  }

  @Command(
      name = "restore",
      mixinStandardHelpOptions = true,
      description = {
        "Creates the logs of a backup with their offsets, settings and groups.",
        "It changes nothing if a log has other records than its backup.",
        "--log selects one of several logs, or gives the only one another name."
      })
  void restore(
      @Mixin LogTarget target,
      @Parameters(paramLabel = "FILE", description = "The backup; - for stdin.") Path file) {
    try (target) {
      LogRestore.read(
          target,
          file,
          report -> {
            printCopied(target, report.wasComplete() ? "kept" : "restored", List.of(report.log()));
            report.notes().forEach(spec.commandLine().getErr()::println);
          });
    }
  }

  private void printCopied(LogTarget target, String verb, List<JsonNode> logs) {
    for (JsonNode log : logs) {
      long records = log.path("next").asLong() - log.path("first").asLong();
      String name = log.path("name").asText();
      print(target, log, () -> out().printf("%s %s with %s records%n", verb, name, records));
    }
  }

  private void printServer(JsonNode server) {
    out()
        .printf(
            "%s  %s%s%n",
            server.path("id").asText(),
            server.path("rpc_addr").asText(),
            server.path("is_leader").asBoolean() ? "  leader" : "");
  }

  private void printLogs(Iterable<JsonNode> logs) {
    for (JsonNode log : logs) {
      out()
          .printf(
              "%s: first %s, next %s, %s bytes%s%s%n",
              log.path("name").asText(),
              log.path("first"),
              log.path("next"),
              log.path("bytes"),
              unlessZero(log.path("retainBytes"), ", retains ", " bytes"),
              unlessZero(log.path("retainMillis"), ", retains ", " ms"));
      for (JsonNode group : log.path("groups")) {
        out()
            .printf(
                "  group %s: offset %s, lag %s%s%s%n",
                group.path("name").asText(),
                group.path("offset"),
                group.path("lag"),
                unlessZero(group.path("expired"), ", ", " expired unread"),
                group.path("active").asBoolean() ? ", a processor works" : "");
      }
    }
  }

  private static String unlessZero(JsonNode number, String before, String after) {
    return number.asLong() == 0 ? "" : before + number + after;
  }

  private void print(LogTarget target, JsonNode reply, Runnable asText) {
    if (target.json()) {
      out().println(reply);
    } else {
      asText.run();
    }
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
