package io.cusinart.kvs.resp;

import io.cusinart.kvs.resp.CommandPlan.Answer;
import io.cusinart.kvs.resp.RespReply.Int64;
import io.cusinart.kvs.resp.RespReply.Items;
import io.cusinart.kvs.resp.RespReply.Pairs;
import io.cusinart.kvs.resp.RespReply.Status;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.OperationResult;
import io.cusinart.kvs.store.StoreClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The commands about the server itself. Stateless. */
final class ServerCommands {

  /** The version of Redis whose behavior is followed. */
  static final String REDIS_VERSION = "7.0.15";

  private ServerCommands() {}

  static List<RedisCommand> all() {
    return List.of(
        command(
            "info",
            -1,
            (context, _, request) -> new CommandPlan.Alone(() -> info(context, request))),
        command("config", -2, ServerCommands::config),
        command("command", -1, ServerCommands::command),
        command(
            "cluster",
            -2,
            (_, _, _) -> {
              throw new CommandException("ERR This instance has cluster support disabled");
            }),
        command("time", 1, (context, _, _) -> time(context.clock().getAsLong())));
  }

  private static RedisCommand command(String name, int arity, RedisCommand.Planner planner) {
    return new RedisCommand(name, arity, false, 0, planner);
  }

  private static CommandPlan time(long nowMillis) {
    return new Answer(
        RespReply.bulks(
            Long.toString(nowMillis / 1_000), Long.toString(nowMillis % 1_000 * 1_000)));
  }

  private static CommandPlan config(
      CommandContext context, RespSession session, RespRequest request) {
    return switch (request.option(1)) {
      case "GET" -> new Answer(configured(context, request));
      case "RESETSTAT" -> new Answer(RespReply.OK);
      case "SET" ->
          throw CommandException.unsupported(
              "ERR CONFIG SET failed - settings are in cluster.toml, section kvs");
      default ->
          throw CommandException.unsupported(
              "ERR unknown subcommand '%s'. Try CONFIG HELP.".formatted(request.text(1)));
    };
  }

  private static RespReply configured(CommandContext context, RespRequest request) {
    if (request.size() < 3) {
      throw CommandException.wrongNumberOfArguments("config|get");
    }
    RespSettings settings = context.settings();
    Map<String, String> known =
        new TreeMap<>(
            Map.of(
                "appendonly",
                context.figures().durable() ? "yes" : "no",
                "databases",
                "1",
                "maxclients",
                Integer.toString(settings.maxConnections()),
                "maxmemory",
                Long.toString(context.store().maxMemoryBytes()),
                "maxmemory-policy",
                "noeviction",
                "port",
                Integer.toString(context.figures().port()),
                "proto-max-bulk-len",
                Integer.toString(settings.maxValueBytes()),
                "save",
                "",
                "timeout",
                "0"));
    var pairs = new ArrayList<RespReply>();
    known.forEach((name, value) -> {
      boolean wanted =
          request.parts().stream()
              .skip(2)
              .anyMatch(each -> matches(each.toString().toLowerCase(Locale.ROOT), name));
      if (wanted) {
        pairs.add(RespReply.bulk(name));
        pairs.add(RespReply.bulk(value));
      }
    });
    return new Pairs(pairs);
  }

  private static boolean matches(String pattern, String name) {
    return pattern.equals(name)
        || (pattern.endsWith("*") && name.startsWith(pattern.substring(0, pattern.length() - 1)));
  }

  private static CommandPlan command(
      CommandContext context, RespSession session, RespRequest request) {
    if (request.size() == 1) {
      return new Answer(describe(CommandTable.commands()));
    }
    return new Answer(
        switch (request.option(1)) {
          case "COUNT" -> new Int64(CommandTable.commands().count());
          case "DOCS" -> new Pairs(List.of());
          case "LIST" ->
              RespReply.bulks(
                  CommandTable.commands().map(RedisCommand::name).toArray(String[]::new));
          case "INFO" ->
              request.size() == 2
                  ? describe(CommandTable.commands())
                  : new Items(
                      request.parts().stream()
                          .skip(2)
                          .map(name -> describe(name.toString().toLowerCase(Locale.ROOT)))
                          .toList());
          default ->
              throw CommandException.unsupported(
                  "ERR unknown subcommand '%s'. Try COMMAND HELP.".formatted(request.text(1)));
        });
  }

  private static RespReply describe(Stream<RedisCommand> commands) {
    return new Items(commands.map(ServerCommands::describe).toList());
  }

  private static RespReply describe(String name) {
    return CommandTable.commands()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .map(ServerCommands::describe)
        .orElse(new RespReply.NoItems());
  }

  /** Returns name, arity, flags, and the positions of the keys. */
  private static RespReply describe(RedisCommand command) {
    int firstKey = command.lastKey() == 0 ? 0 : 1;
    int step = command.name().startsWith("mset") ? 2 : firstKey;
    return new Items(
        List.of(
            RespReply.bulk(command.name()),
            new Int64(command.arity()),
            new Items(List.of(new Status(command.changes() ? "write" : "readonly"))),
            new Int64(firstKey),
            new Int64(command.lastKey()),
            new Int64(step)));
  }

  private static CompletionStage<RespReply> info(CommandContext context, RespRequest request) {
    String wanted = request.size() == 1 ? "all" : request.text(1).toLowerCase(Locale.ROOT);
    boolean all = List.of("all", "default", "everything").contains(wanted);
    StoreClient store = context.store();
    CompletionStage<String> omitted = CompletableFuture.completedStage("");
    CompletionStage<String> keyspace = all || wanted.equals("keyspace") ? keyspace(store) : omitted;
    CompletionStage<String> memory =
        all || wanted.equals("memory")
            ? store.memory().thenApply(usage -> ServerReport.memory(usage, store.maxMemoryBytes()))
            : omitted;
    return keyspace.thenCombine(
        memory,
        (keys, bytes) ->
            new RespReply.Text(ServerReport.of(context, all ? "all" : wanted, keys, bytes)));
  }

  private static CompletionStage<String> keyspace(StoreClient store) {
    return count(store, false)
        .thenCombine(count(store, true), ServerCommands::keyspace)
        // Clients and monitors need the other sections while a shard has no leader, too.
        .toCompletableFuture()
        .orTimeout(2, TimeUnit.SECONDS)
        .exceptionally(_ -> "");
  }

  private static String keyspace(long keys, long expiring) {
    return keys == 0 ? "" : "db0:keys=" + keys + ",expires=" + expiring + ",avg_ttl=0\r\n";
  }

  private static CompletionStage<Long> count(StoreClient store, boolean onlyExpiring) {
    CompletionStage<Long> sum = CompletableFuture.completedStage(0L);
    for (int shard = 0; shard < store.count(); shard++) {
      sum =
          store
              .send(shard, new Operation.Count(onlyExpiring))
              .thenApply(OperationResult::number)
              .thenCombine(sum, Long::sum);
    }
    return sum;
  }
}
