package io.cusinart.log.internal.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import java.util.Arrays;
import java.util.Base64;

/**
 * The text of a field that must be base64 as an encoder writes it: in one of the two alphabets of
 * RFC 4648, with or without padding and line breaks. Immutable.
 *
 * @param text has no line breaks
 */
record Base64Text(String field, String text) {

  Base64Text {
    text = text.replace("\n", "").replace("\r", "");
  }

  private boolean isUrlSafe() {
    return text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
  }

  /** Returns true if valid text has the alphabet and the padding that replies have. */
  boolean isStandard() {
    return text.length() % 4 == 0 && !isUrlSafe();
  }

  /**
   * Returns the bytes.
   *
   * @param advice the end of the error message
   * @throws LogFailure unless encoding the bytes gives this text again
   */
  ByteString decode(String advice) {
    boolean urlSafe = isUrlSafe();
    byte[] bytes;
    try {
      bytes = (urlSafe ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text);
    } catch (IllegalArgumentException malformed) {
      throw refusal(String.valueOf(malformed.getMessage()), advice);
    }
    // The JDK ignores the unused bits of the last character, so different texts would become one.
    int groups = bytes.length / 3;
    String end =
        (urlSafe ? Base64.getUrlEncoder() : Base64.getEncoder())
            .withoutPadding()
            .encodeToString(Arrays.copyOfRange(bytes, 3 * groups, bytes.length));
    if (!text.startsWith(end, 4 * groups)) {
      throw refusal("its last character has bits that belong to no byte", advice);
    }
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  LogFailure refusal(String reason, String advice) {
    return Code.INVALID_ARGUMENT.failure(
        "%s must be base64 but is [%s] (%s); %s",
        field, HealthIssue.oneLine(text, 40), reason, advice);
  }
}
