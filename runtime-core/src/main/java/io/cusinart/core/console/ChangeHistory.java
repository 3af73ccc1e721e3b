package io.cusinart.core.console;

import io.cusinart.api.internal.ControlCharacters;
import io.cusinart.core.storage.datadir.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The most recent changes of settings, in the file {@code settings.history} of the data directory:
 * one line per change with time, user, key, old value and new value, separated by tabs. Not
 * thread-safe.
 *
 * <p>The file is replaced atomically by {@link AtomicFile} and keeps the last {@value #MOST} lines.
 */
final class ChangeHistory {

  static final String FILE = "settings.history";
  static final int MOST = 1_000;

  private static final int FIELDS = 5;

  /**
   * One change.
   *
   * @param when the time by the wall clock
   * @param user the user of the console, or the node that forwarded the change
   */
  record Entry(Instant when, String user, SettingName name, String before, String after) {

    private String toLine() {
      return String.join(
          "\t", when.toString(), clean(user), name.toString(), clean(before), clean(after));
    }

    /** Returns the line that the {@code history} command prints. */
    String text() {
      return "%s %s %s: %s -> %s".formatted(when, user, name, before, after);
    }

    private static String clean(String field) {
      return ControlCharacters.mask(field);
    }

    private static Entry parse(String line) {
      String[] fields = line.split("\t", -1);
      if (fields.length != FIELDS) {
        throw new IllegalArgumentException(line);
      }
      return new Entry(
          Instant.parse(fields[0]), fields[1], SettingName.parse(fields[2]), fields[3], fields[4]);
    }
  }

  private final AtomicFile file;
  private final List<Entry> entries;

  private ChangeHistory(AtomicFile file, List<Entry> entries) {
    this.file = file;
    this.entries = entries;
  }

  /**
   * Reads the history of this data directory. Lines that cannot be parsed are skipped, since the
   * history only informs people.
   *
   * @throws UncheckedIOException if the file cannot be read
   */
  static ChangeHistory in(Path directory) {
    var file = new AtomicFile(directory.resolve(FILE));
    var entries = new ArrayList<Entry>();
    try {
      String text = new String(Files.readAllBytes(file.path()), StandardCharsets.UTF_8);
      text.lines().forEach(line -> addIfReadable(line, entries));
    } catch (NoSuchFileException _) {
      // The file does not exist, so there is no history yet.
    } catch (IOException unreadable) {
      throw new UncheckedIOException(
          "%s cannot be read; check its owner and permissions".formatted(file.path()), unreadable);
    }
    return new ChangeHistory(file, entries);
  }

  private static void addIfReadable(String line, List<Entry> entries) {
    try {
      entries.add(Entry.parse(line));
    } catch (RuntimeException _) { // DateTimeException or IllegalArgumentException: a damaged line
      return;
    }
  }

  /**
   * Appends an entry. Blocks until it is on disk.
   *
   * @throws UncheckedIOException if the file cannot be written
   */
  void add(Entry entry) {
    entries.add(entry);
    entries.subList(0, Math.max(0, entries.size() - MOST)).clear();
    var text = new StringBuilder();
    entries.forEach(each -> text.append(each.toLine()).append('\n'));
    file.replace(text.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Returns at most this many of the latest entries, oldest first. */
  List<Entry> last(int most) {
    return List.copyOf(entries.subList(Math.max(0, entries.size() - most), entries.size()));
  }
}
