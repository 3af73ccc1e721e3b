package io.cusinart.core.code;

import io.cusinart.core.execution.TaskScope;
import org.jspecify.annotations.Nullable;

/**
 * The classes with which a worker runs the tasks of one program. Immutable.
 *
 * @param build the program's build; null for the worker's own classes
 * @param missingClassAdvice see {@link TaskScope}
 */
public record BuildChoice(@Nullable LoadedBuild build, String missingClassAdvice) {
  static final BuildChoice OWN = new BuildChoice(null, "");
}
