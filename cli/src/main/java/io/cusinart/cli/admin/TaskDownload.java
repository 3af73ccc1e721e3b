package io.cusinart.cli.admin;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.remote.WorkerQueries;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.debug.ReplayCommands;
import io.cusinart.core.operator.debug.ReplayCommands.Chunk;
import io.cusinart.core.operator.debug.ReplayCommands.Fetch;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Fetches the recording of a task, and the files of its build, from the worker that has them. */
record TaskDownload(Endpoint endpoint, String address, TaskId task) {

  /**
   * Finds the worker that has a task.
   *
   * @throws RuntimeFailure.Invalid if none has
   */
  static TaskDownload find(Endpoint endpoint, TaskId task, PrintWriter err) {
    var probe = new Fetch(task.toString(), null, Long.MAX_VALUE);
    return new WorkerQueries(endpoint, err)
        .askAll(ReplayCommands.SERVICE, ReplayCommands.FETCH, probe, Chunk.class).stream()
            .filter(answer -> answer.reply().found())
            .findFirst()
            .map(answer -> new TaskDownload(endpoint, answer.worker().address(), task))
            .orElseThrow(() ->
                new RuntimeFailure.Invalid(
                    "no worker has task %s; workers keep running tasks, and the latest ones that threw an exception or timed out, until they restart, but no calls of actors; `cusinart replay` lists them"
                        .formatted(task)));
  }

  /** Writes the recording to a file. */
  Path saveRecording(Path target) throws IOException {
    return save(null, target);
  }

  /** Writes the files of a build to a directory, and returns them as a class path. */
  List<Path> saveBuild(List<CodeFile> files, Path directory) throws IOException {
    var paths = new ArrayList<Path>();
    for (CodeFile file : files) {
      paths.add(save(file, directory.resolve(file.hash() + ".jar")));
    }
    return paths;
  }

  private Path save(@Nullable CodeFile file, Path target) throws IOException {
    try (OperatorClient client = endpoint.client(address);
        OutputStream out = Files.newOutputStream(target)) {
      long offset = 0;
      while (true) {
        Chunk chunk =
            WorkerQueries.ask(
                client,
                ReplayCommands.SERVICE,
                ReplayCommands.FETCH,
                new Fetch(task.toString(), file, offset),
                Chunk.class);
        if (!chunk.found()) {
          throw new RuntimeFailure.Invalid(
              "task %s has ended while it was fetched".formatted(task));
        }
        if (chunk.bytes().length == 0) {
          return target;
        }
        out.write(chunk.bytes());
        offset += chunk.bytes().length;
      }
    }
  }
}
