package io.cusinart.core.internal.blocks;

import io.cusinart.api.TaskId;

/**
 * The name of stored bytes. Each attempt has a name of its own, so a late or repeated attempt never
 * replaces bytes that are being read. Immutable.
 *
 * @param run the task that has computed them; its submitter owns them
 * @param part the index of a part, 0 for a result without parts, or {@link #ALL}
 */
public record BlockKey(TaskId run, int attempt, int part) {

  /** Stands for all parts, which the attempt's own node stores together. */
  static final int ALL = -1;

  BlockKey ofAllParts() {
    return new BlockKey(run, attempt, ALL);
  }
}
