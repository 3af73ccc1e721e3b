package io.cusinart.core.configuration;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.ClusterToml;
import io.cusinart.core.settings.WrongSettingsException;
import io.cusinart.core.support.text.TextDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** Reads a {@code cluster.toml} from disk. Stateless. */
public final class SettingsFile {

  /**
   * Maximum size. A file with all keys and comments needs a fifth of it, and the parser uses 5 KiB
   * of heap per byte.
   */
  static final int MAX_BYTES = 64 * 1_024;

  private SettingsFile() {}

  /**
   * Reads a file. Its keys and values are validated when its settings are requested.
   *
   * @throws WrongSettingsException if the file cannot be read, has more than 64 KiB or is not valid
   *     TOML
   */
  public static ClusterToml read(Path file) {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MAX_BYTES + 1);
    } catch (IOException unreadable) {
      throw invalid(file + ": cannot be read: " + reasonOf(unreadable));
    }
    return parse(file.toString(), bytes);
  }

  static ClusterToml parse(String file, byte[] bytes) {
    if (bytes.length > MAX_BYTES) {
      throw invalid("%s: must have at most %d bytes; remove comments".formatted(file, MAX_BYTES));
    }
    return ClusterToml.parse(file, text(file, bytes));
  }

  private static String text(String file, byte[] bytes) {
    try {
      return TextDecoder.decodeFile(file, bytes);
    } catch (RuntimeFailure.Invalid notText) {
      throw invalid(notText.getMessage());
    }
  }

  private static String reasonOf(IOException unreadable) {
    return switch (unreadable) {
      case NoSuchFileException _ -> "there is no such file; check the path given to --config";
      case AccessDeniedException _ -> "this user may not read it; change its permissions (chmod)";
      default -> unreadable.getMessage() + "; --config needs a readable file";
    };
  }

  private static WrongSettingsException invalid(String line) {
    return new WrongSettingsException(List.of(line));
  }
}
