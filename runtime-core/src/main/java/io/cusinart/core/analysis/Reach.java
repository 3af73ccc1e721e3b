package io.cusinart.core.analysis;

/** The way in which a task reaches a method. It decides if the method can cause a refusal. */
enum Reach {
  /** The function's own code. A write here is meant for the program. */
  FUNCTION,
  /** Other code that the function calls. A write here may be a metric that nobody reads. */
  CALLED,
  /** Code that may never run in a task, or that initializes a class. It can only excuse. */
  POSSIBLE
}
