package io.cusinart.core.records.plain;

import java.util.Collection;

/** The receiver of signs that the writer of a message has another name for a component. */
@FunctionalInterface
public interface RenameListener {

  /** Called for each record that arrives with both unknown and missing components. */
  void onPossibleRename(Class<?> type, Collection<?> unknown, Collection<String> missing);
}
