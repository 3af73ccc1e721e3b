package io.cusinart.core.serialization.schemas;

/** The cause of a failure to read a value that was stored with another version of a class. */
public final class EditedClassException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** Creates an exception without a stack trace, since the data is the cause and not the code. */
  public EditedClassException(String className) {
    super(className, null, false, false);
  }
}
