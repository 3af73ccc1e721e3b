package io.cusinart.childjvms.driver;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.code.CodeFile;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The verbs of the service {@code drivers}, with their parameters and replies. */
public final class DriverProtocol {

  /** The name of the service. */
  public static final String SERVICE = "drivers";

  /** Returns the {@link ProgramStatus} of all programs. The only verb that needs no role deploy. */
  public static final String LIST = "list";

  /** Returns an {@link Offer}. */
  public static final String HELLO = "hello";

  /** Reserves a place unless the worker has too many programs, and returns {@link Load}. */
  public static final String RESERVE = "reserve";

  /** Stores the launch of a program with restarts, and returns {@link Started}. Idempotent. */
  static final String HOLD = "hold";

  /** Starts a program unless files are missing, and returns {@link Started}. Idempotent. */
  public static final String START = "start";

  /** Starts a program with restarts, as {@link #START} does. */
  public static final String SUPERVISE = "supervise";

  /** Appends bytes to a file, and returns the number of its bytes that are stored. Idempotent. */
  public static final String UPLOAD = "upload";

  /** Returns the next {@link Output}, after waiting briefly if there is none. */
  public static final String OUTPUT = "output";

  /** Returns a {@link ResultFile.Listing} of a program's files, after the first {@code offset}. */
  public static final String FILES = "files";

  /** Returns a {@link ResultFile.Part} of one of a program's files. */
  public static final String READ = "read";

  /** Begins to end a program, and returns its {@link ProgramStatus}. Idempotent. */
  public static final String CANCEL = "cancel";

  /** Deletes an ended program with its files, and returns true. Idempotent. */
  public static final String DELETE = "delete";

  /** The maximum number of bytes of one {@link #UPLOAD}, which fit into a request of 1 MiB. */
  public static final int MAX_CHUNK_BYTES = 960 << 10;

  /**
   * The system property that names the argument file of a driver's JVM, which the driver deletes.
   */
  public static final String OPTIONS_FILE = "cusinart-command.options-file";

  private static final int MAX_RESTARTS = 1_000;

  private DriverProtocol() {}

  /**
   * Checks the value of {@code --restarts}.
   *
   * @throws IllegalArgumentException if it is out of range
   */
  public static void checkRestarts(int restarts) {
    if (restarts < 0 || restarts > MAX_RESTARTS) {
      throw new IllegalArgumentException(
          "--restarts must be 0 to %s but is %s".formatted(MAX_RESTARTS, restarts));
    }
  }

  /**
   * The parameters of the verbs that concern one program.
   *
   * @param user the caller's user name, which counts only without TLS, or if a node forwards it
   * @param forwarded true if another worker has passed the request on
   * @param launch for {@link #RESERVE}, {@link #HOLD}, {@link #START} and {@link #SUPERVISE}
   * @param file for {@link #UPLOAD}
   * @param offset the position in the file or in the output; for {@link #RESERVE}, the highest
   *     number of other programs that is accepted
   * @param path for {@link #READ}
   * @param restarts for {@link #SUPERVISE}
   */
  public record Request(
      ProgramName name,
      String user,
      boolean forwarded,
      @Nullable ProgramLaunch launch,
      @Nullable CodeFile file,
      long offset,
      @Nullable String path,
      int restarts) {

    /** Rejects missing components. */
    public Request {
      requireNonNull(name, "name");
      requireNonNull(user, "user");
      checkRestarts(restarts);
      if (offset < 0) {
        throw new IllegalArgumentException("offset must not be negative but is " + offset);
      }
    }

    /** Returns the parameters of {@link #OUTPUT}, {@link #CANCEL} or {@link #DELETE}. */
    public static Request of(ProgramName name, long offset) {
      return new Request(name, ownUser(), false, null, null, offset, null, 0);
    }

    /** Returns the parameters of {@link #READ}. */
    public static Request of(ProgramName name, String path, long offset) {
      return new Request(name, ownUser(), false, null, null, offset, path, 0);
    }

    /** Returns the parameters of {@link #START}. */
    public static Request of(ProgramName name, ProgramLaunch launch) {
      return new Request(name, ownUser(), false, launch, null, 0, null, 0);
    }

    /** Returns the parameters of {@link #RESERVE}. */
    public static Request of(ProgramName name, ProgramLaunch launch, int maxPrograms) {
      return new Request(
          name, ownUser(), false, launch.withoutValues(), null, maxPrograms, null, 0);
    }

    /** Returns the parameters of {@link #UPLOAD}. */
    public static Request of(ProgramName name, CodeFile file, long offset) {
      return new Request(name, ownUser(), false, null, file, offset, null, 0);
    }

    /** Returns these parameters of {@link #START} as those of {@link #SUPERVISE}. */
    public Request withRestarts(int newRestarts) {
      return new Request(name, user, forwarded, launch, file, offset, path, newRestarts);
    }

    private static String ownUser() {
      return System.getProperty("user.name", "unknown");
    }

    Request forwardedFor(String caller) {
      return new Request(name, caller, true, launch, file, offset, path, restarts);
    }
  }

  /**
   * A worker's description of itself.
   *
   * @param workers the addresses of all workers
   * @param refusal the reason why this worker starts no program now; empty if it does
   * @param programs the number of running programs of each worker that is up, by name
   */
  public record Offer(
      String worker, List<String> workers, String refusal, Map<String, Integer> programs) {}

  /**
   * The reply to {@link #RESERVE}.
   *
   * @param programs the number of the worker's other running and reserved programs
   */
  public record Load(int programs) {}

  /**
   * The reply to {@link #START}.
   *
   * @param missing the number of stored bytes of each incomplete file, by hash; empty if the
   *     program has started
   * @param copying true if it has not started, because the worker still copies it to its other
   *     holders
   */
  public record Started(Map<String, Long> missing, boolean copying) {

    /** Creates the reply for a program that is not being copied. */
    public Started(Map<String, Long> missing) {
      this(missing, false);
    }
  }

  /**
   * Bytes that a program has written.
   *
   * @param stderr false for standard output
   */
  public record Chunk(boolean stderr, ByteBuffer bytes) {}

  /**
   * A part of a program's output.
   *
   * @param next the offset of the following part
   * @param gap the reason why output before the chunks is missing; empty if none is
   * @param end true if the program has ended and nothing follows
   */
  public record Page(List<Chunk> chunks, long next, String gap, boolean end) {}

  /**
   * The reply to {@link #OUTPUT}.
   *
   * @param files the first of the program's files; only with the last page
   */
  public record Output(Page page, ProgramStatus status, ResultFile.@Nullable Listing files) {

    /** Creates a reply without files. */
    public Output(Page page, ProgramStatus status) {
      this(page, status, null);
    }
  }
}
