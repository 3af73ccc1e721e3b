package io.cusinart.core.internal.context;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.core.services.HealthIssue;
import java.util.Map;
import java.util.Optional;

/**
 * The place of a task in its job, or that of the first element of a batch. It travels as a header
 * that neither nested tasks nor propagators see. Immutable.
 *
 * @param pattern the name of the input, in which {@code #} stands for the index
 * @param index the position among the inputs of the job
 */
public record JobInput(String job, String pattern, long index) {
  private static final String NAME = "cusinart.job";
  private static final int MAX_CHARS = 200;

  /** Shortens the texts, and replaces halves of surrogate pairs, which cannot be sent. */
  public JobInput {
    job = shorten(job);
    pattern = shorten(pattern);
  }

  private static String shorten(String text) {
    String start = text.substring(0, Math.min(text.length(), MAX_CHARS));
    return new String(start.getBytes(UTF_8), UTF_8);
  }

  /** Reads the header; empty if it is missing or malformed. */
  public static Optional<JobInput> in(Map<String, String> headers) {
    String value = headers.get(NAME);
    if (value == null) {
      return Optional.empty();
    }
    String[] parts = value.split("\t", 3);
    try {
      return parts.length < 3
          ? Optional.empty()
          : Optional.of(new JobInput(parts[2], parts[1], Long.parseLong(parts[0])));
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  static Map<String, String> removeFrom(Map<String, String> headers) {
    return ContextHeaders.remove(headers, NAME);
  }

  /** Returns the headers with this one. */
  public Map<String, String> addTo(Map<String, String> headers) {
    Map<String, String> header = Map.of(NAME, index + "\t" + pattern + "\t" + job);
    return headers.isEmpty() ? header : ContextHeaders.merge(headers, header);
  }

  /** Returns the input that lies this many places behind this one. */
  public JobInput plus(long places) {
    return new JobInput(job, pattern, index + places);
  }

  /** Returns the name of the job as one line. */
  public String describeJob() {
    return HealthIssue.oneLine(job, MAX_CHARS);
  }

  /** Returns a name such as {@code input 7} or {@code partition 7}. */
  public String describeInput() {
    return HealthIssue.oneLine(pattern.replace("#", Long.toString(index)), MAX_CHARS);
  }

  /** Returns a line that names the input and its job. */
  public String describe() {
    return describeInput() + " of the job [" + describeJob() + "]\n";
  }
}
