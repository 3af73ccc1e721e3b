package io.cusinart.childjvms.driver;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.cusinart.api.NodeId;
import java.util.HexFormat;

/**
 * The name of a program in the cluster, such as {@code Collatz-3f9a2c@ada}. The submitter chooses
 * it, so that a repeated start has no effect, and it tells every worker where to forward requests.
 * Immutable.
 *
 * @param id unique on the worker, and safe as a file name
 */
public record ProgramName(String id, NodeId worker) {

  private static final int MAX_STEM = 32;
  private static final int DIGITS = 6;

  /** Checks the id. */
  public ProgramName {
    if (!id.matches("[A-Za-z0-9][A-Za-z0-9_-]{0,63}")) {
      throw invalid(id + "@" + worker);
    }
  }

  /** Returns a name for the program in a file of this name. */
  public static ProgramName of(String fileName, int random, NodeId worker) {
    String stem =
        fileName.replaceFirst("\\.[^.]*$", "").replaceAll("^[^A-Za-z0-9]+|[^A-Za-z0-9_-]", "");
    String prefix =
        stem.isEmpty() ? "program" : stem.substring(0, Math.min(stem.length(), MAX_STEM));
    return new ProgramName(prefix + "-" + HexFormat.of().toHexDigits(random, DIGITS), worker);
  }

  /**
   * Parses a name.
   *
   * @throws IllegalArgumentException if the text is not a name
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static ProgramName parse(String text) {
    String[] parts = text.strip().split("@", -1);
    if (parts.length != 2) {
      throw invalid(text);
    }
    return new ProgramName(parts[0], new NodeId(parts[1]));
  }

  private static IllegalArgumentException invalid(String text) {
    return new IllegalArgumentException(
        "the name of a program has the form App-3f9a2c@WORKER but is [%s]; `cusinart jobs` lists the names"
            .formatted(text));
  }

  @JsonValue
  @Override
  public String toString() {
    return id + "@" + worker;
  }
}
