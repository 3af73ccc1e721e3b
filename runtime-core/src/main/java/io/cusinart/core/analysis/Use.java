package io.cusinart.core.analysis;

/** One way in which code uses the object in a {@link Variable}. */
enum Use {
  /** Something that comes from the object affects the task. */
  READ,
  /** The code tests if an element is null. */
  NULL_TEST,
  /** The code changes the object or one of its elements. */
  WRITE,
  /** A change depends on the old content, as in {@code counts[i] += 1}. */
  WRITE_BACK,
  /** The code adds to a number, or draws from a generator, and gets the result. */
  ADVANCE,
  /** The code overwrites the state, as {@code clear} and {@code setSeed} do. */
  RESET,
  /** The code synchronizes on the object or on an element. */
  LOCK,
  /** Unknown code may get or change an element. */
  ELEMENT_ESCAPE,
  /** Unknown code may get the object, or the variable is assigned. Nothing is evident then. */
  ESCAPE
}
