package io.cusinart.core.analysis;

/**
 * A place in a program's source. Immutable.
 *
 * @param line 0 if it is unknown
 */
record Site(String file, int line) {
  @Override
  public String toString() {
    return line > 0 ? file + ":" + line : file;
  }
}
