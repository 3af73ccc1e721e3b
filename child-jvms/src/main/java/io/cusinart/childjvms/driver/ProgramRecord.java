package io.cusinart.childjvms.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.storage.datadir.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a program's {@code status.json}. Immutable.
 *
 * @param inputs the uploaded files that may still be in the working directory; empty in version 1,
 *     which has not recorded them
 */
record ProgramRecord(ProgramStatus status, Optional<List<CodeFile>> inputs) {

  private static final String FILE = "status.json";
  private static final int VERSION = 2;

  /** The fields beside those of the status, which version 1 lacks. */
  private record Additions(@Nullable Integer version, @Nullable List<CodeFile> inputs) {}

  private record Content(int version, @JsonUnwrapped ProgramStatus status, List<CodeFile> inputs) {}

  /**
   * Reads the record in a program's directory.
   *
   * @throws RuntimeFailure.Invalid if it is damaged, or has a later version
   */
  static ProgramRecord read(Path directory) throws IOException {
    String json = Files.readString(directory.resolve(FILE));
    Additions additions = CommandJson.read(json, Additions.class);
    int version = Objects.requireNonNullElse(additions.version(), 1);
    if (version > VERSION) {
      throw new RuntimeFailure.Invalid(
          "it has version %s, and this release reads up to %s".formatted(version, VERSION));
    }
    return new ProgramRecord(
        CommandJson.read(json, ProgramStatus.class), Optional.ofNullable(additions.inputs()));
  }

  /** Replaces the record atomically. Blocks. */
  void write(Path directory) {
    Object content =
        inputs.<Object>map(files -> new Content(VERSION, status, files)).orElse(status);
    new AtomicFile(directory.resolve(FILE)).replace(CommandJson.write(content).getBytes(UTF_8));
  }
}
