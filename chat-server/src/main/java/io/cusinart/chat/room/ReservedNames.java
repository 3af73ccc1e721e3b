package io.cusinart.chat.room;

import java.util.Optional;

/** Rules for the names that users may choose. */
public final class ReservedNames {

  /** The name under which the servers themselves write. */
  private static final String SYSTEM = "SYSTEM";

  private ReservedNames() {}

  /**
   * Returns why a name is not allowed and what to do about it; empty if it is allowed.
   *
   * @param name in wire form
   */
  public static Optional<String> refusal(String name) {
    if (!WireText.isUtf8(name)) {
      return Optional.of(
          "this name is not UTF-8: set your terminal to UTF-8, use nc instead of telnet, or choose another");
    }
    if (NameSkeleton.areAlike(name, SYSTEM)) {
      return Optional.of("the name SYSTEM is reserved, choose another");
    }
    String skeleton = NameSkeleton.of(name);
    if (skeleton.startsWith("/")) {
      return Optional.of("a name cannot begin with /, choose another");
    }
    if (skeleton.isBlank()) {
      return Optional.of("a name cannot be blank, choose another");
    }
    if (WireText.decode(name).codePoints().anyMatch(ReservedNames::isControl)) {
      return Optional.of("a name cannot have control characters, choose another");
    }
    return Optional.empty();
  }

  /**
   * Includes the marks that reverse the direction of writing, since they can make a name look like
   * another one.
   */
  private static boolean isControl(int codePoint) {
    return Character.isISOControl(codePoint)
        || (codePoint >= 0x202A && codePoint <= 0x202E)
        || (codePoint >= 0x2066 && codePoint <= 0x2069);
  }
}
