package io.cusinart.kvs.resp;

import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.Operation.DeadlineChange;
import io.cusinart.kvs.store.Operation.Lifetime;
import io.cusinart.kvs.store.OperationResult;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The commands that read and change the time to live of a key. Stateless. */
final class ExpiryCommands {

  private static final Set<String> DEADLINE_OPTIONS = Set.of("NX", "XX", "GT", "LT");

  private ExpiryCommands() {}

  static List<RedisCommand> all() {
    return List.of(
        new RedisCommand("ttl", 2, false, 1, ExpiryCommands::remaining),
        new RedisCommand("pttl", 2, false, 1, ExpiryCommands::remaining),
        new RedisCommand("expiretime", 2, false, 1, ExpiryCommands::remaining),
        new RedisCommand("pexpiretime", 2, false, 1, ExpiryCommands::remaining),
        new RedisCommand("expire", -3, true, 1, ExpiryCommands::expire),
        new RedisCommand("pexpire", -3, true, 1, ExpiryCommands::expire),
        new RedisCommand("expireat", -3, true, 1, ExpiryCommands::expire),
        new RedisCommand("pexpireat", -3, true, 1, ExpiryCommands::expire),
        new RedisCommand("persist", 2, true, 1, ExpiryCommands::persist));
  }

  private static boolean inMillis(RespRequest request) {
    return request.name().startsWith("p");
  }

  private static CommandPlan remaining(
      CommandContext context, RespSession session, RespRequest request) {
    return KeyCommands.look(
        request, result -> new RespReply.Int64(remaining(context, request, result)));
  }

  /** Returns the time to live, or the time of expiry if the request asks for that. */
  private static long remaining(
      CommandContext context, RespRequest request, OperationResult result) {
    if (!result.done()) {
      return -2;
    }
    long millis = result.remainingMillis();
    if (millis < 0) {
      return -1;
    }
    if (request.name().endsWith("expiretime")) {
      millis =
          result.expiresAtMillis() != 0
              ? result.expiresAtMillis()
              : context.clock().getAsLong() + millis;
    }
    return inMillis(request) ? millis : (millis + 500) / 1_000;
  }

  private static CommandPlan expire(
      CommandContext context, RespSession session, RespRequest request) {
    String unit = (inMillis(request) ? "PX" : "EX") + (request.name().endsWith("at") ? "AT" : "");
    Lifetime lifetime =
        CommandArguments.lifetime(
            request.name(), unit, request.get(2), context.clock().getAsLong());
    return expire(request.get(1), lifetime, deadlineChange(request));
  }

  private static CommandPlan persist(
      CommandContext context, RespSession session, RespRequest request) {
    return expire(request.get(1), Lifetime.UNLIMITED, DeadlineChange.FROM_DEADLINE);
  }

  private static CommandPlan expire(Bytes key, Lifetime lifetime, DeadlineChange only) {
    return CommandPlan.onKey(
        new Operation.Expire(key, lifetime, only, false), result -> RespReply.flag(result.done()));
  }

  private static DeadlineChange deadlineChange(RespRequest request) {
    var options = new HashSet<String>();
    for (int i = 3; i < request.size(); i++) {
      if (!DEADLINE_OPTIONS.contains(request.option(i))) {
        throw new CommandException("ERR Unsupported option " + request.text(i));
      }
      options.add(request.option(i));
    }
    if (options.contains("NX") && options.size() > 1) {
      throw new CommandException(
          "ERR NX and XX, GT or LT options at the same time are not compatible");
    }
    if (options.contains("GT") && options.contains("LT")) {
      throw new CommandException("ERR GT and LT options at the same time are not compatible");
    }
    return deadlineChange(options);
  }

  private static DeadlineChange deadlineChange(Set<String> options) {
    if (options.contains("NX")) {
      return DeadlineChange.FROM_NEVER;
    }
    if (options.contains("GT")) {
      return DeadlineChange.LATER;
    }
    boolean onlyExpiring = options.contains("XX");
    if (options.contains("LT")) {
      return onlyExpiring ? DeadlineChange.EARLIER_FROM_DEADLINE : DeadlineChange.EARLIER;
    }
    return onlyExpiring ? DeadlineChange.FROM_DEADLINE : DeadlineChange.ANY;
  }
}
