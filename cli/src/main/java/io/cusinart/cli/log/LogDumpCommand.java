package io.cusinart.cli.log;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.internal.ControlCharacters;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.log.internal.segment.SegmentDump;
import io.cusinart.log.internal.server.JsonReplies;
import io.cusinart.log.v1.LogProto;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints and checks the files of logs, without a node. */
@Command(
    name = "dump",
    mixinStandardHelpOptions = true,
    description = {
      "Checks the segments of each log at or below DIR, and prints their records.",
      "Also reads stores without checksums, in which each record follows its length."
    })
final class LogDumpCommand implements Callable<Integer>, SegmentDump.Listener {

  @Parameters(paramLabel = "DIR", description = "The folder of a log, or a data directory.")
  private Path directory = Path.of("");

  @Option(names = "--json", description = "Prints each record as JSON, with its bytes in base64.")
  private boolean json;

  @Option(names = "--quiet", description = "Prints no records.")
  private boolean quiet;

  @Spec private CommandSpec spec;

  private final StringBuilder lines = new StringBuilder();
  private long records;
  private long damages;

  @Override
  public Integer call() {
    boolean intact = true;
    try {
      List<Path> logs = SegmentDump.findLogs(directory);
      if (logs.isEmpty()) {
        throw new RuntimeFailure.Invalid(
            "%s has no files like 0.store; name a node's data directory, or the folder of a log"
                .formatted(directory));
      }
      for (Path each : logs) {
        records = 0;
        damages = 0;
        SegmentDump.read(each, this);
        flush();
        spec.commandLine()
            .getErr()
            .printf("%s: %s records, %s damaged places%n", each, records, damages);
        intact &= damages == 0;
      }
    } catch (IOException unreadable) {
      throw new RuntimeFailure.Invalid(
          "%s cannot be read (%s); check its path and permissions"
              .formatted(directory, unreadable));
    }
    return intact ? ExitStatus.DONE : ExitStatus.FAILED;
  }

  @Override
  public void onRecord(LogProto.Record record) {
    records++;
    if (quiet) {
      return;
    }
    if (json) {
      lines.append(JsonReplies.of(record)).append('\n');
    } else {
      String text = ControlCharacters.mask(record.getValue().toStringUtf8());
      lines.append(record.getOffset()).append('\t').append(text).append('\n');
    }
    if (lines.length() > 64 * 1_024) {
      flush();
    }
  }

  @Override
  public void onDamage(String line) {
    damages++;
    flush();
    spec.commandLine().getErr().println(line);
  }

  private void flush() {
    PrintWriter out = spec.commandLine().getOut();
    out.print(lines);
    lines.setLength(0);
    if (out.checkError()) {
      throw new RuntimeFailure.Invalid("the output was closed before all was checked");
    }
  }
}
