package io.cusinart.childjvms;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;

/**
 * Gives system properties to a new JVM in a private file, because every user of the machine can
 * read a command line. Stateless.
 */
public final class ArgumentFile {

  private ArgumentFile() {}

  /**
   * Creates the file, and returns the argument by which the {@code java} command reads it.
   *
   * @throws RuntimeFailure.Invalid if a text cannot be passed to a process on this machine
   */
  public static String write(Map<String, String> properties, Path file) throws IOException {
    properties.forEach((name, value) -> {
      requireEncodable(name + value, "the property " + name);
      if (value.indexOf(0) >= 0) {
        throw new RuntimeFailure.Invalid("the property %s must not contain NUL".formatted(name));
      }
    });
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    List<String> lines =
        properties.entrySet().stream()
            .map(each -> quote("-D" + each.getKey() + "=" + each.getValue()))
            .toList();
    Files.write(file, lines, charset());
    return "@" + file;
  }

  private static String quote(String option) {
    String escaped =
        option
            .replace("\\", "\\\\")
            .replace("\"", "\\\"")
            .replace("\n", "\\n")
            .replace("\r", "\\r");
    return '"' + escaped + '"';
  }

  /** Returns the encoding of command lines, argument files and file names. */
  private static Charset charset() {
    return Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), UTF_8);
  }

  /** Refuses a text in which the JDK would silently replace characters. */
  public static void requireEncodable(String text, String subject) {
    Charset charset = charset();
    if (!charset.newEncoder().canEncode(text)) {
      throw new RuntimeFailure.Invalid(
          "%s has characters that the worker's encoding %s lacks; start the worker with LC_ALL=C.UTF-8"
              .formatted(subject, charset));
    }
  }
}
