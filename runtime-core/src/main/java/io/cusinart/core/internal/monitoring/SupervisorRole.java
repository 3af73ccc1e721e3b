package io.cusinart.core.internal.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The member role by which a worker announces that a supervisor restarts its process. The
 * supervisor may write each exit status to a file, so that a submitter on the same machine can tell
 * a crash from a kill. Immutable.
 *
 * @param pid the id of the worker's process
 * @param exitFile the path of that file; empty if there is none
 */
public record SupervisorRole(long pid, String exitFile) {

  /** The system property of a supervised process. Its value is the exit file, or empty. */
  public static final String PROPERTY = "io.cusinart.supervised";

  private static final Pattern ROLE = Pattern.compile("cusinart-supervised-([0-9]{1,18})-(.*)");
  private static final Pattern EXIT = Pattern.compile("([0-9]{1,18}) ([0-9]{1,9})\n");
  private static final int MAX_FILE_BYTES = 32;

  /** Returns the role of this process, if it is supervised. */
  public static Optional<SupervisorRole> ofThisProcess() {
    return Optional.ofNullable(System.getProperty(PROPERTY))
        .map(file -> new SupervisorRole(ProcessHandle.current().pid(), file));
  }

  /** Returns the role among those of a member, if it has a valid one. */
  public static Optional<SupervisorRole> of(Collection<String> roles) {
    try {
      return roles.stream()
          .map(ROLE::matcher)
          .filter(Matcher::matches)
          .findFirst()
          .map(found ->
              new SupervisorRole(
                  Long.parseLong(found.group(1)),
                  new String(Base64.getUrlDecoder().decode(found.group(2)), UTF_8)));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Returns the role as the member announces it. */
  public String toRole() {
    String file = Base64.getUrlEncoder().withoutPadding().encodeToString(exitFile.getBytes(UTF_8));
    return "cusinart-supervised-" + pid + "-" + file;
  }

  /** Writes the exit status of the process, as its supervisor. */
  public void writeExitStatus(int status) {
    try {
      Files.writeString(Path.of(exitFile), String.format(Locale.ROOT, "%d %d\n", pid, status));
    } catch (IOException _) {
      // Submitters then treat the cause as unknown, as those on other machines do.
    }
  }

  /** Returns the exit status of the process; empty unless it is completely written. Blocks. */
  public OptionalInt readExitStatus() {
    try {
      Path file = Path.of(exitFile);
      long size = Files.isRegularFile(file) ? Files.size(file) : 0;
      Matcher found =
          EXIT.matcher(size > 0 && size <= MAX_FILE_BYTES ? Files.readString(file) : "");
      return found.matches() && Long.parseLong(found.group(1)) == pid
          ? OptionalInt.of(Integer.parseInt(found.group(2)))
          : OptionalInt.empty();
    } catch (IOException | IllegalArgumentException _) {
      return OptionalInt.empty();
    }
  }
}
