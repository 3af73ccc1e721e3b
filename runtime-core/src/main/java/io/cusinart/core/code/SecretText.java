package io.cusinart.core.code;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells a private key or an invitation from a text that only mentions its markers. A PEM block may
 * be indented, commented out, or part of a string in JSON, YAML, XML or source code. Stateless.
 */
final class SecretText {

  private static final Pattern BEGIN =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]*PRIVATE KEY[A-Z ]*|CUSINART INVITATION)-----");
  private static final Pattern MARKER = Pattern.compile("-----(BEGIN|END) ");
  private static final Pattern ESCAPED_LINE_END = Pattern.compile("\\\\[rn]");

  /** The escapes that encoders of JSON and XML write for characters of base64. */
  private static final Pattern ESCAPED_DIGIT =
      Pattern.compile("\\\\/|\\\\u002[BbFf]|&#(4[37]|x2[BbFf]);");

  private static final Pattern BASE64_LINE = Pattern.compile("\\s*+[A-Za-z0-9+/=]*+\\s*+");
  private static final Pattern BASE64_RUN = Pattern.compile("[A-Za-z0-9+/]{16,}");

  /** The start of a body without prose before it: base64, or the header of an encrypted key. */
  private static final Pattern BODY_START =
      Pattern.compile("[^A-Za-z]*+([A-Za-z0-9+/]{16}|Proc-Type:)");

  /** The shortest keys, those of Ed25519, have 64 characters. */
  private static final int MIN_KEY_CHARS = 48;

  private SecretText() {}

  /** Tests if a text contains a secret. */
  static boolean isIn(String text) {
    return text.startsWith("PuTTY-User-Key-File-")
        || BEGIN.matcher(text).results().anyMatch(begin -> hasBodyAt(text, begin.end()));
  }

  private static boolean hasBodyAt(String text, int start) {
    Matcher next = MARKER.matcher(text);
    boolean found = next.find(start);
    String body = unescape(text.substring(start, found ? next.start() : text.length()));
    if (found && next.group(1).equals("END")) {
      return isOnlyBase64(body) || hasKeyMaterial(body);
    }
    // A key that has lost its last line is still a secret.
    return BODY_START.matcher(body).lookingAt() && hasKeyMaterial(body);
  }

  private static String unescape(String body) {
    return ESCAPED_DIGIT.matcher(ESCAPED_LINE_END.matcher(body).replaceAll("\n")).replaceAll("+");
  }

  private static boolean isOnlyBase64(String body) {
    return !body.isBlank()
        && body.lines().findFirst().orElseThrow().isBlank()
        && body.lines().allMatch(BASE64_LINE.asMatchPredicate());
  }

  private static boolean hasKeyMaterial(String body) {
    return BASE64_RUN
            .matcher(body)
            .results()
            .map(MatchResult::group)
            .filter(SecretText::looksRandom)
            .mapToInt(String::length)
            .sum()
        >= MIN_KEY_CHARS;
  }

  /**
   * Two fifths of base64 are capitals. Paths and identifiers have few, and hashes have one case.
   */
  private static boolean looksRandom(String run) {
    return 5 * run.chars().filter(Character::isUpperCase).count() >= run.length()
        && run.chars().anyMatch(Character::isLowerCase);
  }
}
