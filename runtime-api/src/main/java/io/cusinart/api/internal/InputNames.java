package io.cusinart.api.internal;

import io.cusinart.api.TaskContext;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The names of a reader's sources and elements in error messages.
 *
 * @param <S> type of the sources
 * @param <T> type of the elements
 */
public interface InputNames<S, T> {

  /**
   * Gives a reader its names. The reader does not implement them itself, because another interface
   * would change its fingerprint, which nodes compare.
   */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.TYPE)
  @interface Of {
    /** Returns a public class with a public constructor without arguments. */
    Class<? extends InputNames<?, ?>> value();
  }

  /** Returns the name of a source, such as {@code [bucket/key]}. */
  String nameSource(S source);

  /**
   * Returns the name of an element, such as {@code line 3 of [bucket/key]}.
   *
   * @param number its position among the elements of the source, from 1
   * @param task the failed task, through which the source can be read again
   */
  String nameElement(S source, long number, T element, TaskContext task);
}
