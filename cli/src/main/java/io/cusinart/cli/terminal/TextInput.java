package io.cusinart.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.support.text.TextDecoder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Reads the files and pipes that arguments stand for. Stateless. */
public final class TextInput {

  private TextInput() {}

  /**
   * Returns the text that an argument stands for: stdin for {@code -}, the content of a file for
   * {@code @FILE}, and otherwise the argument itself. Neither form is valid JSON, so the meaning is
   * unambiguous.
   *
   * @throws RuntimeFailure.Invalid if the file cannot be read or is not text
   */
  public static String ofArgument(String argument) {
    String json = ofArgument(argument, "quote it as JSON: '\"@home\"'");
    return TextDecoder.checkFirstLine(argument.equals("-") ? "stdin" : argument, json);
  }

  /**
   * Like {@link #ofArgument(String)}, for a command whose values are not JSON.
   *
   * @param advice how to pass text that begins with {@code @}
   */
  public static String ofArgument(String argument, String advice) {
    try {
      if (argument.equals("-")) {
        return TextDecoder.decode("stdin", System.in.readAllBytes(), UTF_8);
      }
      return argument.startsWith("@") ? ofFile(argument.substring(1), advice) : argument;
    } catch (IOException unreadable) {
      throw new UncheckedIOException("stdin cannot be read", unreadable);
    }
  }

  private static String ofFile(String file, String advice) {
    try {
      return TextDecoder.decode(file, Files.readAllBytes(Path.of(file)), UTF_8);
    } catch (IOException | InvalidPathException unreadable) {
      throw new RuntimeFailure.Invalid(
          "the file [%s] cannot be read (%s); to pass text that begins with @, %s"
              .formatted(file, unreadable.getClass().getSimpleName(), advice));
    }
  }
}
