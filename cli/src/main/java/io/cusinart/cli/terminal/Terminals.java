package io.cusinart.cli.terminal;

import java.io.Console;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Properties of the terminal that this process is connected to. */
public final class Terminals {

  private Terminals() {}

  /** Tests if a person uses this process on a terminal. */
  public static boolean interactive() {
    return Optional.ofNullable(System.console()).map(Console::isTerminal).orElse(false);
  }

  /** Returns the charset of stdin. */
  public static Charset charset() {
    return readable(Charset.forName(System.getProperty("stdin.encoding", "UTF-8")));
  }

  /** Returns UTF-8 in place of ASCII, which is the JVM's default if no locale is set. */
  public static Charset readable(Charset charset) {
    return charset.equals(StandardCharsets.US_ASCII) ? StandardCharsets.UTF_8 : charset;
  }
}
