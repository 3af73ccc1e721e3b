package io.cusinart.kvs.resp;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.kvs.store.BatchReply;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.OperationResult;
import io.cusinart.kvs.store.StoreClient;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Errors for clients, made of results and failures of the store. Stateless. */
final class ReplyErrors {

  private static final Logger LOG = LoggerFactory.getLogger(ReplyErrors.class);
  private static final String VALUE_TOO_LARGE =
      "ERR value exceeds the limit (cusinart.kvs.max-value)";

  private ReplyErrors() {}

  /** Returns the reply to a request, or the first error among its results. */
  static RespReply toReply(
      StoreClient store,
      List<? extends Operation> operations,
      List<OperationResult> results,
      Function<List<OperationResult>, RespReply> toReply) {
    for (int i = 0; i < results.size(); i++) {
      String error = errorOf(store, operations.get(i), results.get(i).status());
      if (error != null) {
        boolean partly = results.stream().anyMatch(OperationResult::done);
        return new RespReply.Failure(partly ? error + "; some of the keys were set" : error);
      }
    }
    return toReply.apply(results);
  }

  private static @Nullable String errorOf(
      StoreClient store, Operation operation, OperationResult.Status status) {
    return switch (status) {
      case DONE, ABSENT, REFUSED -> null;
      case NOT_A_NUMBER ->
          operation instanceof Operation.IncrementDecimal
              ? "ERR value is not a valid float"
              : "ERR value is not an integer or out of range";
      case OVERFLOW -> "ERR increment or decrement would overflow";
      case TOO_LARGE -> VALUE_TOO_LARGE;
      case FULL -> "OOM " + store.describeFull(store.shardOf(((Operation.OnKey) operation).key()));
    };
  }

  /** Returns the error for a batch that was not carried out, or null if it was. */
  static RespReply.@Nullable Failure errorOf(
      StoreClient store, int shard, BatchReply.Status status) {
    return switch (status) {
      case DONE, CONFLICT -> null;
      case FULL -> new RespReply.Failure("OOM " + store.describeFull(shard));
      case VALUE_TOO_LARGE -> new RespReply.Failure(VALUE_TOO_LARGE + "; nothing was changed");
      case REPLY_TOO_LARGE ->
          new RespReply.Failure("ERR the reply to the transaction is too large; split it");
      case SEND_AS_COMMAND, UNKNOWN_OPERATION ->
          new RespReply.Failure(
              "ERR a node of the cluster does not know this command yet; update all nodes");
    };
  }

  /**
   * Returns the error for a failure of the store.
   *
   * @param mayHaveChanged whether the request changes something, and a part of it may have been
   *     carried out
   */
  static RespReply.Failure of(Throwable thrown, boolean mayHaveChanged) {
    Throwable failure = StoreClient.causeOf(thrown);
    if (failure instanceof CommandException wrong) {
      return new RespReply.Failure(wrong.text());
    }
    if (failure instanceof RuntimeFailure.Invalid invalid) {
      return new RespReply.Failure("ERR " + invalid.getMessage());
    }
    if (!(failure instanceof RuntimeFailure)) {
      LOG.warn("a request has failed", failure);
    }
    return new RespReply.Failure(
        mayHaveChanged
            ? "INDETERMINATE the change may have been made: " + failure.getMessage()
            : "CLUSTERDOWN nothing was changed: " + failure.getMessage());
  }

  /** Returns whether a change may have been made although the store reports this failure. */
  static boolean isIndeterminate(Throwable thrown) {
    Throwable failure = StoreClient.causeOf(thrown);
    return !(failure instanceof RuntimeFailure.Unavailable
        || failure instanceof RuntimeFailure.Invalid);
  }
}
