package io.cusinart.cli.admin;

import static io.cusinart.cli.admin.FilesCommand.size;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.remote.ClusterAccess;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.Cusinart;
import io.cusinart.core.storage.files.OutputFile;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.ObjectStores;
import io.cusinart.files.internal.copy.CopyProgress;
import io.cusinart.files.internal.copy.CopyProgress.Counts;
import io.cusinart.files.internal.copy.Downloads;
import io.cusinart.files.internal.copy.StorePath;
import io.cusinart.files.internal.copy.TransferPool;
import io.cusinart.files.internal.copy.Uploads;
import java.io.File;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Copies between this machine and the file store, as a client of the cluster. */
@Command(
    name = "copy",
    mixinStandardHelpOptions = true,
    description =
        "Copies the files of a folder, or one file, into the store or out of it. Unchanged files are"
            + " skipped, so repeating the command continues an interrupted copy."
            + " Files that only the target has are named, and deleted only with --delete.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  cusinart files copy data store:sales/2026",
      "  cusinart files copy --delete store:results/totals totals"
    })
final class FilesCopyCommand implements Callable<Integer> {

  @Parameters(
      index = "0",
      paramLabel = "SOURCE",
      description = "A local folder or file, or store:BUCKET/PATH.")
  private String source = "";

  @Parameters(
      index = "1",
      paramLabel = "TARGET",
      description = "store:BUCKET/PATH, or a local folder or file. It is created if necessary.")
  private String target = "";

  @Option(
      names = "--delete",
      description =
          "After a complete copy of a folder, deletes the files that only the target has.")
  private boolean delete;

  @Mixin private Endpoint endpoint = new Endpoint();
  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    BiFunction<ObjectStore, TransferPool, Object> copy = chooseDirection();
    PrintWriter err = spec.commandLine().getErr();
    var progress = new CopyProgress(err::println);
    var pool = new TransferPool(progress, counts -> err.println(describeProgress(counts)));
    try (ClusterAccess access = endpoint.orPreset(FilesCommand.DEFAULT_NODE).access();
        Cusinart client = connect(access)) {
      Object written = copy.apply(ObjectStores.open(client), pool);
      return report(progress.counts(), progress.deleted(), written);
    } catch (RuntimeFailure failed) {
      Counts counts = progress.counts();
      if (counts.copied() == 0 && counts.copiedBytes() == 0 && progress.deleted() == 0) {
        throw failed;
      }
      throw new RuntimeFailure.Indeterminate(
          "stopped after %s of %s, and the same command continues: %s"
              .formatted(
                  counts.copied() + counts.unchanged(),
                  files(counts.files()),
                  failed.getMessage()));
    }
  }

  /** Checks the arguments before the cluster is looked for. */
  private BiFunction<ObjectStore, TransferPool, Object> chooseDirection() {
    boolean fromStore = source.startsWith(StorePath.SCHEME);
    if (fromStore == target.startsWith(StorePath.SCHEME)) {
      throw new IllegalArgumentException(
          "%s in the store; one must be a local path, and the other store:BUCKET/PATH"
              .formatted(
                  (fromStore ? "both [%s] and [%s] are" : "neither [%s] nor [%s] is")
                      .formatted(source, target)));
    } else if (source.isEmpty() || target.isEmpty()) {
      throw new IllegalArgumentException("the local path is empty; write . for this folder");
    } else if (fromStore) {
      boolean intoFolder = target.endsWith("/") || target.endsWith(File.separator);
      return new Downloads(StorePath.parse(source), Path.of(target), intoFolder, delete)::run;
    }
    return new Uploads(Path.of(source), StorePath.parse(target), delete)::run;
  }

  /** A client needs to reach only one worker, which relays its connections to the others. */
  private static Cusinart connect(ClusterAccess access) {
    String route = access.connect();
    List<String> seeds = access.isTunnelled() ? List.of(route) : access.addresses();
    return Cusinart.connect(access.settings().withSeeds(seeds));
  }

  private static String describeProgress(Counts counts) {
    return "%s of %s, %s of %s"
        .formatted(
            counts.copied() + counts.unchanged(),
            files(counts.files()),
            size(counts.copiedBytes() + counts.keptBytes()),
            size(counts.bytes()));
  }

  private int report(Counts counts, long deleted, Object written) {
    boolean outputIsData = written instanceof Path file && OutputFile.isStandardOutput(file);
    PrintWriter summary = outputIsData ? spec.commandLine().getErr() : spec.commandLine().getOut();
    summary.printf(
        "copied %s (%s) to %s%s%s%n",
        files(counts.copied()),
        size(counts.copiedBytes()),
        written,
        counts.unchanged() == 0 ? "" : "; %s unchanged".formatted(files(counts.unchanged())),
        deleted == 0 ? "" : "; %s deleted".formatted(files(deleted)));
    if (counts.failed() == 0) {
      return ExitStatus.DONE;
    }
    spec.commandLine()
        .getErr()
        .printf("%s: %s could not be copied%n", spec.qualifiedName(), files(counts.failed()));
    return counts.copied() == 0 ? ExitStatus.FAILED : ExitStatus.MAYBE_CHANGED;
  }

  private static String files(long count) {
    return count + (count == 1 ? " file" : " files");
  }
}
