package io.cusinart.benchmarks.features;

import static io.cusinart.benchmarks.features.Calls.repeated;
import static io.cusinart.benchmarks.features.Inputs.newName;

import io.cusinart.benchmarks.features.Workload.Run;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.ObjectStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The {@code cusinart} command. The size is the number of files or of commands. Stateless. */
final class CommandFeatures {

  private static final int COMMANDS = 10;

  private static final Baseline CP =
      new Baseline("`cp -r` and `sync`", CommandFeatures::copyLocally);
  private static final Baseline VERSION =
      new Baseline("`cusinart --version`", cusinart("--version"));
  private static final Baseline JAVA = new Baseline("`java Hello.java`", CommandFeatures::java);

  static final List<Feature> ALL =
      List.of(
          new Feature("command: status", COMMANDS, cusinart("status"), VERSION),
          new Feature(
              "command: kvs put", COMMANDS, cusinart("kvs", "put", "key", "value"), VERSION),
          new Feature("command: submit", COMMANDS, CommandFeatures::submit, JAVA),
          new Feature(
              "command: files copy of a tree, in", 10_000, (c, n) -> copyIn(c, n, newName()), CP),
          new Feature("command: files copy of a tree, out", 10_000, CommandFeatures::copyOut, CP));

  private CommandFeatures() {}

  private static Workload cusinart(String... arguments) {
    return (client, count) -> repeated(count, () -> client.cusinart(arguments));
  }

  private static String helloProgram() throws IOException {
    return Files.writeString(Path.of("Hello.java"), "void main() { IO.println(\"hello\"); }")
        .toString();
  }

  private static Run submit(Client client, int count) throws Exception {
    return cusinart("submit", helloProgram()).prepare(client, count);
  }

  private static Run java(Client client, int count) throws IOException {
    String java = Path.of(System.getProperty("java.home", ""), "bin", "java").toString();
    String program = helloProgram();
    return repeated(count, () -> Client.exec(java, program));
  }

  private static Run copyIn(Client client, int files, String folder) throws IOException {
    String tree = FileFeatures.localTree(files).toString();
    return () -> client.cusinart("files", "copy", tree, "store:trees/" + folder);
  }

  private static Run copyOut(Client client, int files) throws Exception {
    String folder = "out-" + files;
    ObjectStore store = ObjectStores.open(client.node());
    if (!store.buckets().contains("trees") || store.list("trees", folder + "/").isEmpty()) {
      copyIn(client, files, folder).run();
    }
    return () -> client.cusinart("files", "copy", "store:trees/" + folder, newName());
  }

  private static Run copyLocally(Client client, int files) throws IOException {
    String tree = FileFeatures.localTree(files).toString();
    return () -> {
      Client.exec("cp", "-r", tree, newName());
      Client.exec("sync");
    };
  }
}
