package io.cusinart.core.records;

import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/** Maps a {@link Pattern} with its flags, which Jackson drops. Stateless. */
final class Patterns {

  private Patterns() {}

  /** Returns the expression, or a list of it and the flags that it does not set itself. */
  static Object write(Pattern pattern) {
    int flags = givenFlags(pattern);
    return flags == 0 ? pattern.pattern() : List.of(pattern.pattern(), flags);
  }

  private static int givenFlags(Pattern pattern) {
    int flags = pattern.flags();
    if (flags == 0 || (flags & Pattern.LITERAL) != 0) {
      return flags;
    }
    try {
      return flags & ~Pattern.compile(pattern.pattern()).flags();
    } catch (PatternSyntaxException _) { // The expression has comments.
      return flags;
    }
  }

  /** Returns the pattern in a node; null if the node has another form. */
  static @Nullable Pattern read(Object node) {
    return switch (node) {
      case String regex -> Pattern.compile(regex);
      case List<?> pair
          when pair.size() == 2
              && pair.getFirst() instanceof String regex
              && pair.getLast() instanceof Integer flags ->
          Pattern.compile(regex, flags);
      default -> null;
    };
  }
}
