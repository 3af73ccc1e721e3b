package io.cusinart.cli.hotspots;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.operator.debug.HotspotCommands;
import io.cusinart.core.operator.debug.HotspotCommands.Children;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.storage.files.PrivateFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.function.BinaryOperator;

/**
 * Ends the recording of one worker, and copies its files to a folder.
 *
 * @param query sends a verb with its parameters to the worker, and returns the reply
 * @param id the name of the recording
 * @param node the name of the worker
 */
record HotspotDownload(BinaryOperator<String> query, String id, Path folder, String node) {

  /** Returns the files. After a failure, none is left. */
  HotspotReader.NodeFiles run() throws IOException {
    Children children = ask(HotspotCommands.STOP, HotspotCommands.WORKER, Children.class);
    PrivateFiles.createDirectories(folder);
    var files = new ArrayList<Path>();
    Path own = folder.resolve(node + ".jfr");
    try {
      for (long pid : children.pids()) {
        files.add(folder.resolve("%s.child-%s.jfr".formatted(node, pid)));
        download(pid, files.getLast());
      }
      download(HotspotCommands.WORKER, own);
    } catch (RuntimeFailure | IOException failed) {
      files.add(own);
      files.forEach(file -> file.toFile().delete());
      throw failed;
    }
    return new HotspotReader.NodeFiles(node, own, files, children.incomplete());
  }

  private void download(long jvm, Path file) throws IOException {
    try (OutputStream content = Files.newOutputStream(file)) {
      byte[] bytes;
      do {
        bytes = ask(HotspotCommands.FETCH, jvm, byte[].class);
        content.write(bytes);
      } while (bytes.length > 0);
    }
  }

  private <R> R ask(String verb, long jvm, Class<R> type) {
    String json = CommandJson.write(new HotspotCommands.Request(id, jvm));
    return CommandJson.readReply(query.apply(verb, json), type);
  }
}
