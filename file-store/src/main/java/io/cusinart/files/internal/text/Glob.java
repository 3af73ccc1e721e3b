package io.cusinart.files.internal.text;

import io.cusinart.core.services.HealthIssue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * A pattern for keys, in the syntax of shells. Immutable.
 *
 * <p>The JDK's globs match paths, which cannot represent every key. Matching follows all
 * alternatives at once, as in Thompson's construction, so it never backtracks.
 */
public final class Glob {

  private static final String SPECIAL = "*?[{\\";

  /** A part of a pattern. */
  private interface Step {

    /** Returns the positions of a key at which this part can end, given where it can begin. */
    BitSet advance(int[] key, BitSet from);
  }

  private final String prefix;
  private final List<Step> steps;

  /**
   * Parses a pattern.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public Glob(String pattern) {
    this.steps = new Parser(pattern).readSteps(false);
    var literal = new StringBuilder();
    for (int at = 0; at < pattern.length(); at++) {
      if (pattern.charAt(at) == '\\') {
        at++;
      } else if (SPECIAL.indexOf(pattern.charAt(at)) >= 0) {
        break;
      }
      literal.append(pattern.charAt(at));
    }
    this.prefix = literal.toString();
  }

  /** Returns the pattern for all keys that begin with a text. */
  public static String ofPrefix(String prefix) {
    return prefix.replaceAll("[*?\\[{\\\\]", "\\\\$0") + "**";
  }

  /** Returns the text before the first wildcard, with which all matching keys begin. */
  String prefix() {
    return prefix;
  }

  boolean matches(String key) {
    int[] characters = key.codePoints().toArray();
    var start = new BitSet();
    start.set(0);
    return advance(steps, characters, start).get(characters.length);
  }

  private static BitSet advance(List<Step> steps, int[] key, BitSet from) {
    BitSet reached = from;
    for (Step each : steps) {
      reached = each.advance(key, reached);
    }
    return reached;
  }

  private static Step one(IntPredicate allowed) {
    return (key, from) -> {
      var to = new BitSet();
      from.stream()
          .filter(at -> at < key.length && allowed.test(key[at]))
          .forEach(at -> to.set(at + 1));
      return to;
    };
  }

  private static Step many(IntPredicate allowed) {
    return (key, from) -> {
      var to = (BitSet) from.clone();
      for (int at = to.nextSetBit(0); at >= 0 && at < key.length; at = to.nextSetBit(at + 1)) {
        if (allowed.test(key[at])) {
          to.set(at + 1);
        }
      }
      return to;
    };
  }

  private static Step anyOf(List<List<Step>> alternatives) {
    return (key, from) -> {
      var to = new BitSet();
      alternatives.forEach(each -> to.or(advance(each, key, from)));
      return to;
    };
  }

  private static final class Parser {

    private final String pattern;
    private int at;

    Parser(String pattern) {
      this.pattern = pattern;
    }

    /** Reads up to the end of the pattern, or of an alternative in braces. */
    List<Step> readSteps(boolean inBraces) {
      var steps = new ArrayList<Step>();
      while (at < pattern.length() && !(inBraces && ",}".indexOf(pattern.charAt(at)) >= 0)) {
        steps.add(readStep(inBraces));
      }
      return steps;
    }

    private Step readStep(boolean inBraces) {
      if ((at == 0 || pattern.charAt(at - 1) == '/') && skip("**/")) {
        return anyOf(List.of(List.of(), List.of(many(_ -> true), one(each -> each == '/'))));
      } else if (skip("**")) {
        return many(_ -> true);
      } else if (skip("*")) {
        return many(each -> each != '/');
      } else if (skip("?")) {
        return one(each -> each != '/');
      } else if (skip("[")) {
        return readClass();
      } else if (skip("{")) {
        return readAlternatives(inBraces);
      }
      int literal = readCharacter("it ends with \\");
      return one(each -> each == literal);
    }

    private Step readAlternatives(boolean nested) {
      if (nested) {
        throw malformed("it has braces within braces");
      }
      var alternatives = new ArrayList<List<Step>>();
      do {
        alternatives.add(readSteps(true));
      } while (skip(","));
      if (!skip("}")) {
        throw malformed("a { is not closed");
      }
      return anyOf(alternatives);
    }

    private Step readClass() {
      boolean negated = skip("!") || skip("^");
      var members = new BitSet();
      do {
        int first = readCharacter("a [ is not closed");
        boolean range = !pattern.startsWith("-]", at) && skip("-");
        int last = range ? readCharacter("a [ is not closed") : first;
        if (last < first) {
          throw malformed("a range ends before it begins");
        }
        members.set(first, last + 1);
      } while (!skip("]"));
      return one(each -> each != '/' && members.get(each) != negated);
    }

    private int readCharacter(String problemAtEnd) {
      var _ = skip("\\");
      if (at == pattern.length()) {
        throw malformed(problemAtEnd);
      }
      int character = pattern.codePointAt(at);
      at += Character.charCount(character);
      return character;
    }

    private boolean skip(String text) {
      boolean found = pattern.startsWith(text, at);
      at += found ? text.length() : 0;
      return found;
    }

    private IllegalArgumentException malformed(String problem) {
      return new IllegalArgumentException(
          "the glob [%s] is malformed: %s; put \\ before a character that is meant literally"
              .formatted(HealthIssue.oneLine(pattern, 200), problem));
    }
  }
}
