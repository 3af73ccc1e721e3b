package io.cusinart.core.records;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.cusinart.api.internal.ControlCharacters;

/** Thrown if a value cannot be written or read without loss. Names the component and the cause. */
public final class RecordMappingException extends IllegalArgumentException {

  private static final long serialVersionUID = 1;
  private static final int MAX_PART_LENGTH = 300;

  RecordMappingException(ValuePath path, String reason) {
    super(abbreviate(path.toString()) + ": " + abbreviate(reason));
  }

  RecordMappingException(ValuePath path, String reason, Throwable cause) {
    this(path, reason + ": " + describe(ClassUtil.getRootCause(cause)));
    initCause(cause);
  }

  private static String describe(Throwable cause) {
    return cause instanceof JsonProcessingException jackson
        ? jackson.getOriginalMessage()
        : cause.toString();
  }

  private static String abbreviate(String text) {
    return ControlCharacters.toLine(text, MAX_PART_LENGTH);
  }
}
