package io.cusinart.kvs.resp;

import io.cusinart.kvs.resp.RespReply.Int64;
import io.cusinart.kvs.resp.RespReply.Status;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.KeyScan;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.OperationResult;
import io.cusinart.kvs.store.ScanCursor;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** The commands that concern keys, not their values. Stateless. */
final class KeyCommands {

  private KeyCommands() {}

  static List<RedisCommand> all() {
    return List.of(
        new RedisCommand("del", -2, true, -1, KeyCommands::delete),
        new RedisCommand("unlink", -2, true, -1, KeyCommands::delete),
        new RedisCommand("delex", -2, true, 1, KeyCommands::deleteIf),
        new RedisCommand(
            "delifeq",
            3,
            true,
            1,
            (_, _, request) -> deleteOne(request.get(1), Condition.valueIs(request.get(2)))),
        new RedisCommand("rename", 3, true, 2, KeyCommands::rename),
        new RedisCommand("renamenx", 3, true, 2, KeyCommands::rename),
        new RedisCommand("copy", -3, true, 2, KeyCommands::copy),
        new RedisCommand("exists", -2, false, -1, KeyCommands::countExisting),
        new RedisCommand("touch", -2, false, -1, KeyCommands::countExisting),
        new RedisCommand(
            "type",
            2,
            false,
            1,
            (_, _, request) ->
                look(request, result -> new Status(result.done() ? "string" : "none"))),
        new RedisCommand("dbsize", 1, false, 0, (_, _, _) -> count()),
        new RedisCommand("flushdb", -1, true, 0, KeyCommands::clear),
        new RedisCommand("flushall", -1, true, 0, KeyCommands::clear),
        new RedisCommand("scan", -2, false, 0, KeyCommands::scan),
        new RedisCommand(
            "keys",
            2,
            false,
            0,
            (context, _, request) ->
                new CommandPlan.Alone(() -> KeyLists.all(context.store(), request.get(1)))),
        new RedisCommand(
            "randomkey",
            1,
            false,
            0,
            (context, _, _) -> new CommandPlan.Alone(() -> KeyLists.random(context.store()))));
  }

  private static CommandPlan delete(
      CommandContext context, RespSession session, RespRequest request) {
    return new CommandPlan.OnKeys(
        request.parts().stream()
            .skip(1)
            .map(key -> new Operation.Delete(key, Condition.NONE, false))
            .toList(),
        KeyCommands::countDone);
  }

  private static RespReply countDone(List<OperationResult> results) {
    return new Int64(results.stream().filter(OperationResult::done).count());
  }

  private static CommandPlan deleteIf(
      CommandContext context, RespSession session, RespRequest request) {
    if (request.size() == 2) {
      return deleteOne(request.get(1), Condition.NONE);
    }
    if (request.size() != 4) {
      throw CommandException.syntax();
    }
    return deleteOne(
        request.get(1),
        switch (request.option(2)) {
          case "IFEQ" -> Condition.valueIs(request.get(3));
          case "IFNE" -> Condition.valueIsNot(request.get(3));
          default -> throw CommandException.syntax();
        });
  }

  private static CommandPlan deleteOne(Bytes key, Condition condition) {
    return CommandPlan.onKey(
        new Operation.Delete(key, condition, false), result -> RespReply.flag(result.done()));
  }

  private static CommandPlan rename(
      CommandContext context, RespSession session, RespRequest request) {
    boolean replaces = request.name().equals("rename");
    return CommandPlan.onKey(
        new Operation.Copy(request.get(1), request.get(2), replaces, true),
        result -> {
          if (result.status() == OperationResult.Status.ABSENT) {
            return new RespReply.Failure("ERR no such key");
          }
          return replaces ? RespReply.OK : RespReply.flag(result.done());
        });
  }

  private static CommandPlan copy(
      CommandContext context, RespSession session, RespRequest request) {
    boolean replaces = false;
    for (int i = 3; i < request.size(); i++) {
      if (request.option(i).equals("REPLACE")) {
        replaces = true;
      } else if (request.option(i).equals("DB") && i + 1 < request.size()) {
        CommandArguments.requireDatabase(request.get(++i));
      } else {
        throw CommandException.syntax();
      }
    }
    if (request.get(1).equals(request.get(2))) {
      throw new CommandException("ERR source and destination objects are the same");
    }
    return CommandPlan.onKey(
        new Operation.Copy(request.get(1), request.get(2), replaces, false),
        result -> RespReply.flag(result.done()));
  }

  private static CommandPlan countExisting(
      CommandContext context, RespSession session, RespRequest request) {
    return new CommandPlan.OnKeys(
        request.parts().stream().skip(1).map(key -> new Operation.Get(key, false)).toList(),
        KeyCommands::countDone);
  }

  /** Returns a plan that reads everything about a key but its value. */
  static CommandPlan look(RespRequest request, Function<OperationResult, RespReply> toReply) {
    return CommandPlan.onKey(new Operation.Get(request.get(1), false), toReply);
  }

  private static CommandPlan count() {
    return new CommandPlan.OnAllShards(new Operation.Count(false), KeyCommands::sum);
  }

  private static RespReply sum(List<OperationResult> results) {
    return new Int64(results.stream().mapToLong(OperationResult::number).sum());
  }

  private static CommandPlan clear(
      CommandContext context, RespSession session, RespRequest request) {
    boolean known =
        request.size() == 1 || (request.size() == 2 && request.option(1).matches("ASYNC|SYNC"));
    if (!known) {
      throw CommandException.syntax();
    }
    return new CommandPlan.OnAllShards(new Operation.Clear(), _ -> RespReply.OK);
  }

  private static CommandPlan scan(
      CommandContext context, RespSession session, RespRequest request) {
    ScanCursor cursor =
        ScanCursor.parse(request.text(1), context.store().count())
            .orElseThrow(() -> new CommandException("ERR invalid cursor"));
    Bytes pattern = Bytes.of("*");
    long examined = 10;
    boolean strings = true;
    for (int i = 2; i < request.size(); i += 2) {
      if (i + 1 == request.size()) {
        throw CommandException.syntax();
      }
      switch (request.option(i)) {
        case "MATCH" -> pattern = request.get(i + 1);
        case "COUNT" -> examined = CommandArguments.integer(request.get(i + 1));
        case "TYPE" -> strings = request.text(i + 1).equalsIgnoreCase("string");
        default -> throw CommandException.syntax();
      }
    }
    if (examined < 1) {
      throw CommandException.syntax();
    }
    Predicate<Bytes> shown = strings ? KeyLists.filterFor(pattern) : _ -> false;
    var scan =
        new KeyScan(context.store(), pattern, (int) Math.min(examined, KeyScan.MAX_EXAMINED));
    return new CommandPlan.Alone(() -> KeyLists.next(scan, cursor, shown));
  }
}
