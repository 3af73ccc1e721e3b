package io.cusinart.api.internal;

import io.cusinart.api.TaskContext;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.function.Consumer;

/** Marks a record that is a valid key of a dataset, but is usually not meant as one. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface DoubtfulKey {

  /**
   * Returns the class that warns a task's program. It has a public constructor without arguments.
   */
  Class<? extends Consumer<TaskContext>> warning();

  /**
   * Returns the component that says where the record was read, and that {@code distinct} ignores.
   * The others must not be null.
   */
  String position();
}
