package io.cusinart.cli.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * One run of a row, with the means to check its promise. Immutable.
 *
 * @param folder belongs to this run, and is the working directory of its programs
 * @param withKill whether a worker will be killed during the run
 */
record RecipeRun(String subject, RecipeCluster cluster, Path folder, boolean withKill) {

  /** The file in the folder that programs read as their standard input. */
  static final String INPUT = "input.txt";

  /** The end of a program. */
  record Exit(int status, List<String> out, List<String> err) {

    /** Asserts that the program has succeeded, and has printed these lines in this order. */
    void printed(String... lines) {
      assertThat(status).as("the status of %s", this).isZero();
      assertThat(out).as("the output of %s", this).containsSubsequence(lines);
    }
  }

  /** Submits the example that is the subject. */
  Exit submitExample(String... arguments) throws Exception {
    return submit(List.of(), Manual.EXAMPLES.resolve(subject), arguments);
  }

  /** Submits a frame with the cookbook's fragments as the class {@code Recipe}. */
  Exit submitRecipe(String frame, List<String> options, String... arguments) throws Exception {
    var all = new ArrayList<>(options);
    all.add("-Deffects=" + Files.createDirectories(folder.resolve("effects")));
    return submit(all, write("Recipe.java", Manual.assemble(frame)), arguments);
  }

  /** Runs {@code cusinart submit} in a process of its own. */
  Exit submit(List<String> options, Path source, String... arguments) throws Exception {
    var words = new ArrayList<>(List.of("submit", "--dir=" + cluster.directory()));
    words.addAll(options);
    words.add(source.toString());
    words.addAll(List.of(arguments));
    JavaCommand command = cluster.command(words);
    Path input = folder.resolve(INPUT);
    Path out = folder.resolve("out.txt");
    Path err = folder.resolve("err.txt");
    var builder =
        new ProcessBuilder(command.commandLine())
            .directory(folder.toFile())
            .redirectInput((Files.exists(input) ? input : Files.createFile(input)).toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().putAll(command.environment());
    Process program = builder.start();
    program.waitFor(RecipeCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    // A program that has not ended by now fails the row with the status of SIGKILL.
    int status = program.destroyForcibly().waitFor();
    return new Exit(status, Files.readAllLines(out), Files.readAllLines(err));
  }

  Path write(String name, String text) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  /** Writes texts by their file names into a new subfolder, and returns that. */
  Path writeAll(String subfolder, Map<String, String> files) throws IOException {
    for (var file : files.entrySet()) {
      write(subfolder + "/" + file.getKey(), file.getValue());
    }
    return folder.resolve(subfolder);
  }

  /** Copies texts by their keys into a bucket of the file store. */
  void store(String bucket, Map<String, String> objects) throws IOException {
    cluster.run("files", "copy", writeAll(bucket, objects).toString(), "store:" + bucket);
  }

  /** Tests if the kill of this run is still to come. */
  boolean isKillPending() {
    return withKill && !KillAgent.hasVictim(folder.toString());
  }
}
