package io.cusinart.files.internal.text;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.files.ObjectStore;
import java.util.function.Consumer;

/**
 * Warns a program that uses CSV records as keys. They are not refused, because a program may mean
 * to identify a row by its line. Stateless.
 */
public record RecordKeyWarning() implements Consumer<TaskContext> {

  private static final InputWarning WARNING =
      new InputWarning(
          "CsvRecord as a key",
          "A CsvRecord is used as a key or within one, so equal rows in different lines count as different; use CsvRecord::fields, and add the line only if it should count");

  @Override
  public void accept(TaskContext task) {
    receiverOf(task).accept(WARNING);
  }

  private static Consumer<InputWarning> receiverOf(TaskContext task) {
    try {
      return task.service(ObjectStore.class) instanceof InputWarning.Router router
          ? router.warningsOfCaller()
          : InputWarning::log;
    } catch (RuntimeFailure _) {
      // The records may come from a shuffle or the program, on a worker without a file store.
      return InputWarning::log;
    }
  }
}
