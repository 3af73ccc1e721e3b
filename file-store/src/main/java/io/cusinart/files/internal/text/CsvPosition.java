package io.cusinart.files.internal.text;

/**
 * A place between two records of a table, with all that a reader has counted before it. Immutable.
 *
 * @param offset the position of the next line in the object
 * @param records the valid records below the first one
 * @param skipped the invalid records
 * @param bareQuoteLine as in {@link StrayQuoteCheck}; 0 if there was none
 * @param needlessQuoteLine likewise
 */
record CsvPosition(
    long offset,
    long lines,
    long records,
    long skipped,
    long bareQuoteLine,
    long needlessQuoteLine) {

  /** Returns a position from which a reader counts as if nothing preceded it. */
  static CsvPosition at(long offset) {
    return new CsvPosition(offset, 0, 0, 0, 0, 0);
  }

  /** Adds what a reader has counted that began at this offset without knowing this position. */
  CsvPosition plus(CsvPosition later) {
    return new CsvPosition(
        later.offset,
        lines + later.lines,
        records + later.records,
        skipped + later.skipped,
        firstOf(bareQuoteLine, later.bareQuoteLine),
        firstOf(needlessQuoteLine, later.needlessQuoteLine));
  }

  private long firstOf(long ownLine, long laterLine) {
    return ownLine > 0 || laterLine == 0 ? ownLine : lines + laterLine;
  }

  /**
   * Tests whether a reader of the whole table fails before it gets here, or warns of two quotes
   * that no single scan has seen together.
   */
  boolean exceedsLimits(CsvDialect dialect) {
    return skipped > dialect.maxSkipped() || (bareQuoteLine > 0 && needlessQuoteLine > 0);
  }
}
