package io.cusinart.kvs.resp;

import io.cusinart.kvs.resp.CommandPlan.Answer;
import io.cusinart.kvs.resp.CommandPlan.AnswerAndClose;
import io.cusinart.kvs.resp.RespReply.Bulk;
import io.cusinart.kvs.resp.RespReply.Int64;
import io.cusinart.kvs.resp.RespReply.Pairs;
import io.cusinart.kvs.resp.RespReply.Status;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.StoreBatch;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The commands that change the state of a connection, and those for transactions. Stateless. */
final class ConnectionCommands {

  /** Commands that a client may send before it has authenticated. */
  static final Set<String> BEFORE_AUTH = Set.of("auth", "hello", "quit", "reset");

  /** Commands that are carried out within a transaction instead of being queued. */
  static final Set<String> NEVER_QUEUED =
      Set.of("multi", "exec", "discard", "watch", "quit", "reset");

  private static final int MAX_WATCHED = 1_000;

  private ConnectionCommands() {}

  static List<RedisCommand> all() {
    return List.of(
        command("ping", -1, ConnectionCommands::ping),
        command("echo", 2, (_, _, request) -> new Answer(new Bulk(request.get(1)))),
        command("hello", -1, ConnectionCommands::hello),
        command("auth", -2, ConnectionCommands::auth),
        command("select", 2, (_, _, request) -> select(request)),
        command("client", -2, ConnectionCommands::client),
        command("quit", -1, (_, _, _) -> new AnswerAndClose(RespReply.OK)),
        command("reset", 1, ConnectionCommands::reset),
        command("readonly", 1, (_, _, _) -> new Answer(RespReply.OK)),
        command("readwrite", 1, (_, _, _) -> new Answer(RespReply.OK)),
        command(
            "multi",
            1,
            (_, session, _) -> {
              session.beginTransaction();
              return new Answer(RespReply.OK);
            }),
        command("exec", 1, (_, _, _) -> new CommandPlan.Execute()),
        command(
            "discard",
            1,
            (_, session, _) -> {
              session.discardTransaction();
              return new Answer(RespReply.OK);
            }),
        new RedisCommand("watch", -2, false, -1, ConnectionCommands::watch),
        command(
            "unwatch",
            1,
            (_, session, _) ->
                session.watched.isEmpty()
                    ? new Answer(RespReply.OK)
                    : new CommandPlan.Alone(() -> {
                      session.watched.clear();
                      return CompletableFuture.completedStage(RespReply.OK);
                    })));
  }

  private static RedisCommand command(String name, int arity, RedisCommand.Planner planner) {
    return new RedisCommand(name, arity, false, 0, planner);
  }

  private static CommandPlan ping(
      CommandContext context, RespSession session, RespRequest request) {
    if (request.size() > 2) {
      throw CommandException.wrongNumberOfArguments("ping");
    }
    return new Answer(request.size() == 1 ? new Status("PONG") : new Bulk(request.get(1)));
  }

  private static CommandPlan hello(
      CommandContext context, RespSession session, RespRequest request) {
    int version = session.version;
    if (request.size() > 1) {
      String wanted = request.text(1);
      if (!wanted.matches("-?\\d{1,9}")) {
        throw new CommandException("ERR Protocol version is not an integer or out of range");
      }
      if (!wanted.equals("2") && !wanted.equals("3")) {
        throw new CommandException("NOPROTO unsupported protocol version");
      }
      version = Integer.parseInt(wanted);
    }
    String name = readHelloOptions(context, session, request);
    if (!session.authenticated) {
      throw new CommandException(
          "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO"
              + " <proto> AUTH <user> <pass> option can be used to authenticate the client and"
              + " select the RESP protocol version at the same time");
    }
    session.version = version;
    session.name = name;
    return new Answer(describeServer(session));
  }

  /** Authenticates the client if it asks for it, and returns its name. */
  private static String readHelloOptions(
      CommandContext context, RespSession session, RespRequest request) {
    String name = session.name;
    for (int i = 2; i < request.size(); i++) {
      if (request.option(i).equals("AUTH") && i + 2 < request.size()) {
        authenticate(context, session, request.text(i + 1), request.text(i + 2));
        i += 2;
      } else if (request.option(i).equals("SETNAME") && i + 1 < request.size()) {
        name = checkName(request.text(++i), "Client names");
      } else {
        throw new CommandException(
            "ERR Syntax error in HELLO option '%s'".formatted(request.text(i)));
      }
    }
    return name;
  }

  private static RespReply describeServer(RespSession session) {
    return new Pairs(
        List.of(
            RespReply.bulk("server"),
            RespReply.bulk("redis"),
            RespReply.bulk("version"),
            RespReply.bulk(ServerCommands.REDIS_VERSION),
            RespReply.bulk("proto"),
            new Int64(session.version),
            RespReply.bulk("id"),
            new Int64(session.id),
            RespReply.bulk("mode"),
            RespReply.bulk("standalone"),
            RespReply.bulk("role"),
            RespReply.bulk("master"),
            RespReply.bulk("modules"),
            new RespReply.Items(List.of())));
  }

  private static CommandPlan auth(
      CommandContext context, RespSession session, RespRequest request) {
    if (request.size() > 3) {
      throw CommandException.syntax();
    }
    if (!context.needsPassword() && request.size() == 2) {
      throw new CommandException(
          "ERR AUTH <password> called without any password configured for the default user. Are"
              + " you sure your configuration is correct?");
    }
    String user = request.size() == 2 ? "default" : request.text(1);
    authenticate(context, session, user, request.text(request.size() - 1));
    return new Answer(RespReply.OK);
  }

  private static void authenticate(
      CommandContext context, RespSession session, String user, String password) {
    boolean anyPassword = !context.needsPassword() && user.equals("default");
    if (!anyPassword && !context.accepts(user, password)) {
      throw new CommandException("WRONGPASS invalid username-password pair or user is disabled.");
    }
    session.authenticated = true;
  }

  private static CommandPlan select(RespRequest request) {
    CommandArguments.requireDatabase(request.get(1));
    return new Answer(RespReply.OK);
  }

  private static CommandPlan client(
      CommandContext context, RespSession session, RespRequest request) {
    String action = request.text(1).toLowerCase(Locale.ROOT);
    return new Answer(
        switch (action) {
          case "id" -> new Int64(session.id);
          case "getname" -> session.name.isEmpty() ? RespReply.NIL : RespReply.bulk(session.name);
          case "setname" -> {
            session.name = checkName(argument(request, action), "Client names");
            yield RespReply.OK;
          }
          case "setinfo" -> setInfo(session, request);
          case "list" -> new RespReply.Text(describe(session));
          case "info" -> new RespReply.Text(describe(session));
          case "no-evict", "no-touch" -> RespReply.OK;
          default ->
              throw CommandException.unsupported(
                  "ERR unknown subcommand '%s'. Try CLIENT HELP.".formatted(request.text(1)));
        });
  }

  private static String argument(RespRequest request, String action) {
    if (request.size() != 3) {
      throw CommandException.wrongNumberOfArguments("client|" + action);
    }
    return request.text(2);
  }

  private static RespReply setInfo(RespSession session, RespRequest request) {
    if (request.size() != 4) {
      throw CommandException.wrongNumberOfArguments("client|setinfo");
    }
    String value = checkName(request.text(3), request.text(2));
    switch (request.option(2)) {
      case "LIB-NAME" -> session.libraryName = value;
      case "LIB-VER" -> session.libraryVersion = value;
      default ->
          throw new CommandException("ERR Unrecognized option '%s'".formatted(request.text(2)));
    }
    return RespReply.OK;
  }

  private static String checkName(String name, String owner) {
    if (!name.chars().allMatch(c -> c > ' ' && c <= '~') || name.length() > 1_024) {
      throw new CommandException(
          "ERR %s cannot contain spaces, newlines or special characters.".formatted(owner));
    }
    return name;
  }

  private static String describe(RespSession session) {
    return String.format(
        Locale.ROOT,
        "id=%d addr=%s name=%s db=0 resp=%d lib-name=%s lib-ver=%s\n",
        session.id,
        session.address,
        session.name,
        session.version,
        session.libraryName,
        session.libraryVersion);
  }

  private static CommandPlan reset(
      CommandContext context, RespSession session, RespRequest request) {
    session.reset();
    return new Answer(new Status("RESET"));
  }

  private static CommandPlan watch(
      CommandContext context, RespSession session, RespRequest request) {
    if (session.inTransaction()) {
      throw new CommandException("ERR WATCH inside MULTI is not allowed");
    }
    List<Bytes> keys = List.copyOf(request.parts().subList(1, request.size()));
    if (session.watched.size() + keys.size() > MAX_WATCHED) {
      throw new CommandException(
          "ERR a connection watches at most %d keys; send UNWATCH first".formatted(MAX_WATCHED));
    }
    return new CommandPlan.Alone(() -> readVersions(context, session, keys));
  }

  private static CompletionStage<RespReply> readVersions(
      CommandContext context, RespSession session, List<Bytes> keys) {
    CompletionStage<RespReply> all = CompletableFuture.completedStage(RespReply.OK);
    for (Bytes key : keys) {
      all =
          context
              .store()
              .send(context.shardOf(key), new Operation.Get(key, false))
              .thenCombine(
                  all,
                  (result, ok) -> {
                    session.watched.putIfAbsent(
                        key, new StoreBatch.Watched(key, result.version(), result.expiryChanges()));
                    return ok;
                  });
    }
    return all;
  }
}
