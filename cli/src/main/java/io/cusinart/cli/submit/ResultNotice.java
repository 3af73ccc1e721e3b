package io.cusinart.cli.submit;

import io.cusinart.childjvms.driver.ProgramName;
import io.cusinart.childjvms.driver.ResultFile;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The lines that tell the user which files a program has left on its worker. Pure. */
final class ResultNotice {

  private ResultNotice() {}

  /**
   * Returns the lines for the end of a program; none if it has written no file.
   *
   * @param listing null if the worker is absent
   */
  static List<String> linesOf(ProgramName name, ResultFile.@Nullable Listing listing) {
    if (listing == null || listing.total() == 0) {
      return List.of();
    }
    var files = new ArrayList<>(listing.files().stream().map(ResultNotice::describe).toList());
    if (listing.total() > files.size()) {
      files.add("and " + (listing.total() - files.size()) + " more");
    }
    return List.of(
        "main has written %s on its worker: %s"
            .formatted(count(listing.total(), "file"), String.join(", ", files)),
        "`cusinart fetch %1$s` copies the files here, and `cusinart cancel --delete %1$s` deletes the program with them"
            .formatted(name));
  }

  static String describe(ResultFile file) {
    return "%s (%s)".formatted(file.name(), count(file.size(), "byte"));
  }

  static String count(long number, String unit) {
    return number + " " + unit + (number == 1 ? "" : "s");
  }
}
