package io.cusinart.core.internal.handles;

/**
 * The format in which a {@link java.time.ZonedDateTime} is written. A reader recognizes all of
 * them. They matter because the zone rules of two JDKs may give one local time different offsets.
 */
public enum TimeFormat {
  /** The local time, with its offset. This is the default. */
  LOCAL_WITH_OFFSET,

  /** The time in UTC, which has the same bytes under all rules. For values that are compared. */
  UTC,

  /** The local time alone, for bytes that must equal those of stored keys. */
  LOCAL
}
