package io.cusinart.core.operator.debug;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The private directory in which a worker and its child JVMs put their files of one recording.
 * Immutable.
 */
public record RecordingFolder(Path path) {
  private static final Pattern FILE_OF_CHILD = Pattern.compile("^(\\d{1,18})\\.(jfr|partial)$");

  /** Returns a number that tells this recording from others. */
  int id() {
    return path.toString().hashCode();
  }

  /** Returns the file that a child writes at the end of the recording, or at its own. */
  public Path completeFileOf(long pid) {
    return path.resolve(pid + ".jfr");
  }

  /** Returns the file that a child replaces from time to time, in case it is killed. */
  public Path partialFileOf(long pid) {
    return path.resolve(pid + ".partial");
  }

  /** Returns the process ids of the children that have written a file. */
  List<Long> listChildren() throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files
          .flatMap(file -> FILE_OF_CHILD.matcher(String.valueOf(file.getFileName())).results())
          .map((MatchResult name) -> Long.valueOf(name.group(1)))
          .distinct()
          .sorted()
          .toList();
    }
  }
}
