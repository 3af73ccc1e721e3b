package io.cusinart.files.internal.directory;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that an object must have for a write to be applied. Immutable.
 *
 * @param etags the object must exist and have one of these ETags, or any for "*"; empty for no such
 *     condition
 * @param version the version that it must have, 0 if it must be absent; negative for any
 */
public record WriteCondition(List<String> etags, long version) {

  /** The condition that always holds. */
  public static final WriteCondition NONE = ofVersion(-1);

  /** Returns the condition that an object has this version, or is absent for 0. */
  public static WriteCondition ofVersion(long version) {
    return new WriteCondition(List.of(), version);
  }

  void check(String key, @Nullable ObjectEntry found) {
    if (!etags.isEmpty() && found == null) {
      throw RefusedException.noSuchKey(key);
    }
    boolean etagMatches =
        etags.isEmpty() || etags.contains("*") || (found != null && etags.contains(found.etag()));
    if (!etagMatches || (version >= 0 && version != (found == null ? 0 : found.version()))) {
      throw new RefusedException(
          RefusedException.Reason.CONDITION_FAILED,
          "the object [%s] does not meet the condition; nothing was changed".formatted(key));
    }
  }
}
