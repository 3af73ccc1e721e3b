package io.cusinart.core.analysis;

/** How a task gets to a method, which decides what its instructions are evidence of. */
enum Reach {
  /** The function's own code. A write here is meant for the program. */
  FUNCTION,
  /** Other code that the function calls. A write here may be a metric that nobody reads. */
  CALLED,
  /** Code that may never run in a task, or that initializes a class. It can only excuse. */
  POSSIBLE
}
