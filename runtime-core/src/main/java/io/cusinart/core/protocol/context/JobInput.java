package io.cusinart.core.protocol.context;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.core.services.HealthIssue;
import java.util.Map;
import java.util.Optional;

/**
 * The place of a task in its job, or that of the first element of a batch. It travels as a header
 * that neither nested tasks nor propagators see. Immutable.
 *
 * @param job the name of the job, which a line break and its {@linkplain #labelOf id} may follow
 * @param pattern the name of the input, in which {@code #} stands for the index
 * @param index the position among the inputs of the job
 */
public record JobInput(String job, String pattern, long index) {
  private static final String NAME = "cusinart.job";
  private static final int MAX_CHARS = 200;
  private static final int ID_CHARS = 8;

  /** Shortens the texts, and replaces halves of surrogate pairs, which cannot be sent. */
  public JobInput {
    job = shorten(job);
    pattern = shorten(pattern);
  }

  private static String shorten(String text) {
    String start = text.substring(0, Math.min(text.length(), MAX_CHARS));
    return new String(start.getBytes(UTF_8), UTF_8);
  }

  /** Returns the value of {@link #job} for the job with this name and this id of eight digits. */
  public static String labelOf(String name, String id) {
    return name.substring(0, Math.min(name.length(), MAX_CHARS - ID_CHARS - 1)) + "\n" + id;
  }

  /** Reads the header; empty if it is missing or malformed. */
  public static Optional<JobInput> in(Map<String, String> headers) {
    return parse(textIn(headers));
  }

  /** Returns the value of the header; empty if it is missing. */
  public static String textIn(Map<String, String> headers) {
    return headers.getOrDefault(NAME, "");
  }

  /** Reads the value of the header; empty if it is malformed. */
  public static Optional<JobInput> parse(String value) {
    int first = value.indexOf('\t');
    int second = value.indexOf('\t', first + 1);
    try {
      return second < 0
          ? Optional.empty()
          : Optional.of(
              new JobInput(
                  value.substring(second + 1),
                  value.substring(first + 1, second),
                  Long.parseLong(value, 0, first, 10)));
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  /** Returns the headers without this one. */
  public static Map<String, String> removeFrom(Map<String, String> headers) {
    return ContextHeaders.remove(headers, NAME);
  }

  /** Returns the headers with this one. */
  public Map<String, String> addTo(Map<String, String> headers) {
    return addTo(headers, index + "\t" + pattern + "\t" + job);
  }

  /** Returns the headers with this value of the header. */
  public static Map<String, String> addTo(Map<String, String> headers, String value) {
    Map<String, String> header = Map.of(NAME, value);
    return headers.isEmpty() ? header : ContextHeaders.merge(headers, header);
  }

  /** Returns the input that lies this many places behind this one. */
  public JobInput plus(long places) {
    return new JobInput(job, pattern, index + places);
  }

  /** Returns the id of the job; empty if {@link #job} has only its name. */
  public String jobId() {
    int start = job.length() - ID_CHARS;
    return start > 0 && job.charAt(start - 1) == '\n' ? job.substring(start) : "";
  }

  /** Returns the name of the job. */
  public String jobName() {
    return jobId().isEmpty() ? job : job.substring(0, job.length() - ID_CHARS - 1);
  }

  /** Returns the name of the job as one line. */
  public String describeJob() {
    return HealthIssue.oneLine(jobName(), MAX_CHARS);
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
