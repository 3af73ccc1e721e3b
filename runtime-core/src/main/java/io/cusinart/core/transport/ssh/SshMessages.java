package io.cusinart.core.transport.ssh;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Turns the standard error of {@code ssh} into one line. The reason of a failure may be in any of
 * its lines, because proxies, agents and jump hosts write there too. Pure.
 */
public final class SshMessages {

  /** Enough for the warning about a changed host key, but not for any banner. */
  private static final int MAX_CHARS = 1_000;

  /** The lines that follow any failure of a proxy or jump host, and the frames of warnings. */
  private static final Pattern UNINFORMATIVE =
      Pattern.compile(
          "stdio forwarding failed|Connection closed by UNKNOWN port 65535|[\\p{Punct} ]+");

  private SshMessages() {}

  /** Returns the messages, or their end if they are long; empty if there are none. */
  public static Optional<String> summaryOf(List<String> lines) {
    List<String> informative =
        lines.stream().filter(UNINFORMATIVE.asMatchPredicate().negate()).toList();
    String all =
        (informative.isEmpty() ? lines : informative)
            .stream()
                .map(line -> line.replaceFirst("^ssh: ", ""))
                .distinct()
                .collect(Collectors.joining("; "));
    return Optional.of(
            all.length() <= MAX_CHARS ? all : "..." + all.substring(all.length() - MAX_CHARS))
        .filter(text -> !text.isEmpty());
  }
}
