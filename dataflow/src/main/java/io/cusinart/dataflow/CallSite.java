package io.cusinart.dataflow;

import java.lang.StackWalker.StackFrame;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The place where a program has called an operation, after which its stage is named. Immutable.
 *
 * @param operation the method that the program has called, such as {@code reduceByKey}
 * @param place the program's file and line
 */
record CallSite(String operation, String place) {

  /** The classes whose methods are operations: those of this module, and adapters of services. */
  private static final Pattern LIBRARY =
      Pattern.compile(
          "io\\.cusinart\\.(dataflow\\.(CallSite|Dataset)|(\\w+|sharding\\.entity)\\.(\\w+Datasets|DatasetWrite))");

  /** Returns the site of the operation that the current thread is in. */
  static CallSite current() {
    return StackWalker.getInstance().walk(frames -> find(frames.iterator()));
  }

  private static CallSite find(Iterator<StackFrame> frames) {
    String operation = "";
    StackFrame frame = frames.next();
    while (frames.hasNext() && LIBRARY.matcher(frame.getClassName()).matches()) {
      operation = frame.getMethodName();
      frame = frames.next();
    }
    String file = Objects.requireNonNullElse(frame.getFileName(), frame.getClassName());
    int line = frame.getLineNumber();
    return new CallSite(operation, line > 0 ? file + ":" + line : file);
  }

  /** Returns the name of a stage that runs the earlier operations and ends with this one. */
  String nameStage(List<String> earlier) {
    List<String> shown = earlier.stream().filter(each -> !each.equals(operation)).toList();
    return operation
        + " at "
        + place
        + (shown.isEmpty() ? "" : " (" + String.join(", ", shown) + ")");
  }
}
