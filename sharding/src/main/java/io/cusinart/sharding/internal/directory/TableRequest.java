package io.cusinart.sharding.internal.directory;

import io.cusinart.core.services.RecordCodec;
import org.jspecify.annotations.Nullable;

/**
 * The messages by which nodes agree on a {@link ShardTable}, each answered by a state. Immutable.
 */
public sealed interface TableRequest {

  /** The codec of the requests; classes are only added at its end. */
  RecordCodec<TableRequest> CODEC =
      RecordCodec.of(GetState.class, ProposeTable.class, AgreeOnTable.class);

  /**
   * Asks a node for its state.
   *
   * @param sender the state of the caller; null from clients
   */
  record GetState(@Nullable TableState sender) implements TableRequest {}

  /** Asks a node to accept a table, if it has accepted none of a higher number. */
  record ProposeTable(ShardTable table) implements TableRequest {}

  /** Tells a node that all members of a table have accepted it. */
  record AgreeOnTable(ShardTable table) implements TableRequest {}
}
