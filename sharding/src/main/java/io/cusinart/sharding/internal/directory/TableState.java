package io.cusinart.sharding.internal.directory;

import io.cusinart.core.services.RecordCodec;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node's knowledge of the {@link ShardTable}. It is sent to other nodes and stored in a log.
 * Immutable.
 *
 * @param member number of the node's disk
 * @param accepted the table that the node has accepted last
 * @param agreed whether all members have accepted that table, so that it never changes again
 * @param report the node's present condition; null in the log
 * @param founding the creation of the accepted table; null in the logs of release 7 and earlier
 */
public record TableState(
    long member,
    @Nullable ShardTable accepted,
    boolean agreed,
    @Nullable MemberReport report,
    @Nullable Founding founding) {

  /** The codec for messages and for the log. */
  public static final RecordCodec<TableState> CODEC = RecordCodec.of(TableState.class);

  public TableState(long member, @Nullable ShardTable accepted, boolean agreed) {
    this(member, accepted, agreed, null, null);
  }

  public TableState withReport(MemberReport newReport) {
    return new TableState(member, accepted, agreed, newReport, founding);
  }

  TableState withFounding(Founding newFounding) {
    return new TableState(member, accepted, agreed, report, newFounding);
  }

  Founding foundingOrUnknown() {
    return founding == null ? Founding.UNKNOWN : founding;
  }

  MemberReport reportOrNone() {
    return report == null ? MemberReport.NONE : report;
  }

  /** Returns whether both nodes have agreed, on different tables. */
  boolean conflictsWith(TableState other) {
    return agreed && other.agreed && !Objects.equals(accepted, other.accepted);
  }

  public long number() {
    return accepted == null ? 0 : accepted.number();
  }

  /** Returns the state after a request: agreed tables stay, others give way to higher numbers. */
  TableState after(TableRequest request) {
    return switch (request) {
      case TableRequest.GetState _ -> this;
      case TableRequest.ProposeTable(ShardTable table) ->
          agreed || table.number() <= number() ? this : new TableState(member, table, false);
      case TableRequest.AgreeOnTable(ShardTable table) ->
          agreed ? this : new TableState(member, table, true);
    };
  }
}
