package io.cusinart.cli.submit;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.driver.DriverProtocol;
import io.cusinart.childjvms.driver.DriverProtocol.Request;
import io.cusinart.childjvms.driver.ProgramName;
import io.cusinart.childjvms.driver.ResultFile;
import io.cusinart.cli.remote.ClusterAccess;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.storage.datadir.DiskFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Copies the files that a program has written on its worker to this machine. */
@Command(
    name = "fetch",
    mixinStandardHelpOptions = true,
    description = "Copies the files that a program has written on its worker to this machine.",
    footer = "%nThe files stay on the worker until `cusinart cancel --delete NAME` deletes them.")
public final class FetchCommand implements Callable<Integer> {

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "The name that `submit` and `jobs` print.")
  private String name = "";

  @Parameters(
      index = "1..*",
      paramLabel = "PATH",
      description = "Files or folders in the program's working directory. Default: all.")
  private List<String> paths = new ArrayList<>();

  @Option(
      names = "--to",
      paramLabel = "DIR",
      description = "The folder that receives the files. Default: the working directory.")
  private Path to = Path.of(".");

  @Option(names = "--force", description = "Replaces existing files.")
  private boolean force;

  @Option(names = "--list", description = "Only prints the size and the path of each file.")
  private boolean list;

  @Mixin private Endpoint endpoint = new Endpoint();
  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    ProgramName program = ProgramName.parse(name);
    try (ClusterAccess access = endpoint.access();
        var session = new DriverSession(access, this::notice, PATIENCE)) {
      var _ = session.chooseWorker(false);
      List<ResultFile> files = select(program, listAll(session, program), paths);
      if (files.isEmpty()) {
        notice(program + " has no files");
      } else if (list) {
        files.forEach(each -> out().printf(Locale.ROOT, "%12d  %s%n", each.size(), each.name()));
      } else {
        fetch(session, program, files);
      }
      return ExitStatus.DONE;
    } catch (IOException failed) {
      throw new RuntimeFailure.Invalid(
          "%s cannot be written: %s".formatted(to, DiskFailure.of(failed, to).text()));
    }
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }

  private void notice(String text) {
    spec.commandLine().getErr().println("cusinart fetch: " + text);
  }

  private List<ResultFile> listAll(DriverSession session, ProgramName program) {
    ResultFile.Listing page = listFrom(session, program, 0);
    if (page.running() && paths.isEmpty() && !list) {
      throw new RuntimeFailure.Invalid(
          "%1$s still runs; wait for its end with `cusinart attach %1$s`, or name the files to fetch now, which --list shows"
              .formatted(program));
    }
    if (page.skipped() > 0 && paths.isEmpty()) {
      notice("symbolic links and special files are left out: " + page.skipped());
    }
    var files = new ArrayList<>(page.files());
    while (files.size() < page.total() && !page.files().isEmpty()) {
      page = listFrom(session, program, files.size());
      files.addAll(page.files());
    }
    return files.stream().distinct().toList();
  }

  private static ResultFile.Listing listFrom(
      DriverSession session, ProgramName program, int offset) {
    return session.call(
        DriverProtocol.FILES, Request.of(program, offset), ResultFile.Listing.class);
  }

  /**
   * Returns the files that have one of these paths or are below it; all if there is no path.
   *
   * @throws RuntimeFailure.Invalid if a path selects nothing
   */
  static List<ResultFile> select(ProgramName program, List<ResultFile> files, List<String> paths) {
    var selected = new ArrayList<>(paths.isEmpty() ? files : List.of());
    for (String path : paths) {
      String prefix = (path + "/").replaceAll("/+", "/").replaceFirst("^(\\./)+", "");
      if (!selected.addAll(
          files.stream().filter(each -> (each.name() + "/").startsWith(prefix)).toList())) {
        throw new RuntimeFailure.Invalid(
            "%1$s has no file [%2$s]; `cusinart fetch --list %1$s` lists its files"
                .formatted(program, path));
      }
    }
    return selected.stream().distinct().toList();
  }

  private void fetch(DriverSession session, ProgramName program, List<ResultFile> files)
      throws IOException {
    var folder = new ResultFolder(to, force);
    List<ResultFile> missing = folder.selectMissing(files);
    if (missing.size() < files.size()) {
      notice(
          "skipping %s fetched before"
              .formatted(ResultNotice.count(files.size() - missing.size(), "file")));
    }
    var failures = new ArrayList<RuntimeFailure>();
    for (ResultFile file : missing) {
      try {
        ResultFile saved =
            folder.save(
                file,
                offset ->
                    session.call(
                        DriverProtocol.READ,
                        Request.of(program, file.path(), offset),
                        ResultFile.Part.class));
        out().println("fetched " + ResultNotice.describe(saved));
      } catch (RuntimeFailure.Invalid failed) {
        // A damaged file does not keep the others from being fetched.
        failures.add(failed);
      }
    }
    if (failures.size() > 1) {
      notice("%s files were not fetched; the first reason follows".formatted(failures.size()));
    }
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
  }
}
