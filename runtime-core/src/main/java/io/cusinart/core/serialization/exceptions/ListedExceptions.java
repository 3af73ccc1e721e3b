package io.cusinart.core.serialization.exceptions;

import com.typesafe.config.Config;
import io.cusinart.core.serialization.UserObjectCodec;
import java.util.List;
import java.util.Locale;

/** The setting that lists the exception classes that a submitter accepts. Stateless. */
public final class ListedExceptions {

  private static final String SETTING = "cusinart.serialization.exceptions";

  /** The list is sent with every task. */
  private static final int MAX_CHARS = 4_096;

  private ListedExceptions() {}

  /**
   * Reads the entries.
   *
   * @throws IllegalArgumentException if an entry is invalid, or the list is too long
   */
  public static List<String> from(Config config) {
    List<String> entries = List.copyOf(config.getStringList(SETTING));
    UserObjectCodec.checkEntries(SETTING, entries);
    int chars = entries.stream().mapToInt(String::length).sum();
    if (chars > MAX_CHARS) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "%s has %d characters, more than %d; list packages with .* instead of classes",
              SETTING,
              chars,
              MAX_CHARS));
    }
    return entries;
  }
}
