package io.cusinart.core.console;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.storage.datadir.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The changed values of live settings, in the file {@code settings} of the data directory. Not
 * thread-safe.
 *
 * <pre>
 * cusinart-settings 1              version of the format
 * TCP::MaxConnections 1000         one line per value, ordered by name
 * end 8e2c1f07                     CRC-32C of all preceding lines, in hexadecimal
 * </pre>
 *
 * <p>The file is replaced atomically by {@link AtomicFile}, so that a crash leaves either the old
 * or the new version. The checksum detects damage from other causes.
 */
final class StoredSettings {

  static final String FILE = "settings";

  private static final String HEADER = "cusinart-settings 1";
  private static final String END = "end ";
  private static final int MAX_BYTES = 1 << 20;

  private final AtomicFile file;
  private SortedMap<SettingName, String> values;

  private StoredSettings(AtomicFile file, SortedMap<SettingName, String> values) {
    this.file = file;
    this.values = values;
  }

  /**
   * Reads the settings of this data directory; there are none if the file is missing.
   *
   * @throws RuntimeFailure.Corrupt if the file is damaged or of a later version
   * @throws UncheckedIOException if the file cannot be read
   */
  static StoredSettings in(Path directory) {
    var file = new AtomicFile(directory.resolve(FILE));
    return new StoredSettings(file, read(file.path()));
  }

  SortedMap<SettingName, String> values() {
    return Collections.unmodifiableSortedMap(values);
  }

  /**
   * Replaces all values. Blocks until they are on disk.
   *
   * @throws IllegalArgumentException if the file cannot hold the values
   * @throws UncheckedIOException if the file cannot be written; it then keeps its previous content
   */
  void write(SortedMap<SettingName, String> next) {
    if (next.values().stream().anyMatch(value -> value.contains("\n") || value.contains("\r"))) {
      throw new IllegalArgumentException("a value with a line break cannot be stored; remove it");
    }
    byte[] bytes = format(next);
    if (bytes.length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "the changed settings need more than the %d bytes that can be stored; use a shorter value"
              .formatted(MAX_BYTES));
    }
    file.replace(bytes);
    values = new TreeMap<>(next);
  }

  static byte[] format(SortedMap<SettingName, String> values) {
    var text = new StringBuilder(HEADER).append('\n');
    values.forEach((name, value) -> text.append(name).append(' ').append(value).append('\n'));
    String lines = text.toString();
    return (lines + END + checksum(lines) + '\n').getBytes(StandardCharsets.UTF_8);
  }

  private static String checksum(String lines) {
    var sum = new CRC32C();
    sum.update(lines.getBytes(StandardCharsets.UTF_8));
    return "%08x".formatted(sum.getValue());
  }

  private static SortedMap<SettingName, String> read(Path path) {
    try {
      if (Files.size(path) > MAX_BYTES) {
        throw damaged(path, "is larger than the limit for this file");
      }
      return parse(path, Files.readAllBytes(path));
    } catch (NoSuchFileException _) {
      return new TreeMap<>();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(
          "%s cannot be read; check its owner and permissions".formatted(path), unreadable);
    }
  }

  private static SortedMap<SettingName, String> parse(Path path, byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    int end = text.lastIndexOf(END);
    boolean intact =
        end > 0 && text.substring(end).equals(END + checksum(text.substring(0, end)) + '\n');
    if (!intact) {
      throw damaged(path, "does not match its checksum");
    }
    List<String> lines = text.substring(0, end).lines().toList();
    if (!lines.getFirst().equals(HEADER)) {
      throw damaged(path, "has an unsupported version: [%s]".formatted(lines.getFirst()));
    }
    var values = new TreeMap<SettingName, String>();
    for (String line : lines.subList(1, lines.size())) {
      int blank = line.indexOf(' ');
      values.put(SettingName.parse(line.substring(0, blank)), line.substring(blank + 1));
    }
    return values;
  }

  private static RuntimeFailure damaged(Path path, String fault) {
    return new RuntimeFailure.Corrupt(
        "%s %s; restore it from a backup, or remove it to start with the configured values"
            .formatted(path, fault));
  }
}
