package io.cusinart.kvs.resp;

import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.Role;
import io.cusinart.http.internal.ExchangeState;
import io.cusinart.kvs.resp.ShardLanes.Step;
import io.cusinart.kvs.store.BatchReply;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.StoreBatch;
import io.cusinart.kvs.store.StoreClient;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the requests of one client and replies in their order. Used on one event loop.
 *
 * <p>While a client has too many requests under way, or does not read its replies, nothing more is
 * read from it.
 */
final class RespConnection extends SimpleChannelInboundHandler<RespRequest> {

  private static final Logger LOG = LoggerFactory.getLogger(RespConnection.class);

  private final CommandContext context;
  private final RespSession session;
  private final RespDecoder decoder;
  private final Channel channel;
  private final RequestMemory memory;

  private final StoreClient store;
  private final ShardLanes lanes;
  private final ArrayDeque<RespRequest> waiting = new ArrayDeque<>();
  private final ReplyQueue pending;

  /** True if the next request waits for all earlier ones, or a running one must stay alone. */
  private boolean alone;

  /** The size of the waiting requests, and the part of it that the budget knows. */
  private long waitingBytes;

  private long countedBytes;

  private boolean closing;
  private boolean inputClosed;

  RespConnection(
      CommandContext context,
      RespSession session,
      RespDecoder decoder,
      Channel channel,
      RequestMetrics metrics,
      RequestMemory memory) {
    this.context = context;
    this.session = session;
    this.decoder = decoder;
    this.channel = channel;
    this.memory = memory;
    this.pending = new ReplyQueue(channel, metrics, memory);
    this.store = context.store();
    this.lanes = new ShardLanes(store, channel.eventLoop(), pending::hold, this::advance);
    decoder.setRestricted(!session.authenticated);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext handler, RespRequest request) {
    waiting.add(request);
    waitingBytes += request.sizeBytes();
    startRequests();
    if (!waiting.isEmpty()) {
      channel.config().setAutoRead(false);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext handler) {
    advance();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext handler) {
    advance();
  }

  @Override
  public void channelInactive(ChannelHandlerContext handler) throws Exception {
    session.reset();
    pending.close();
    super.channelInactive(handler);
  }

  /** Notes that the client sends nothing more. It still gets its replies. */
  @Override
  public void userEventTriggered(ChannelHandlerContext handler, Object event) throws Exception {
    if (event instanceof ChannelInputShutdownEvent) {
      inputClosed = true;
      advance();
    } else if (event instanceof SslHandshakeCompletionEvent && maySubmit(handler)) {
      session.trust();
      decoder.setRestricted(false);
      advance();
    }
    super.userEventTriggered(handler, event);
  }

  /** Returns whether the client has a certificate of the cluster with the role for requests. */
  private static boolean maySubmit(ChannelHandlerContext handler) {
    SslHandler tls = handler.pipeline().get(SslHandler.class);
    try {
      return tls != null && PeerIdentity.of(tls.engine().getSession()).may(Role.SUBMIT);
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /** Starts what can start, and writes what is complete. */
  private void advance() {
    do {
      startRequests();
      // Requests that have started are carried out, also if the client has gone.
      if (pending.isWritable() || !channel.isActive()) {
        lanes.startBatches();
      }
      pending.writeReplies();
    } while (!waiting.isEmpty() && canStart());
    channel.config().setAutoRead(waiting.isEmpty() && !closing);
    if (waitingBytes != countedBytes) {
      var _ = memory.change(waitingBytes - countedBytes);
      countedBytes = waitingBytes;
    }
    memory.connection().setState(state());
    if (inputClosed && waiting.isEmpty() && pending.isEmpty()) {
      var _ = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  private void startRequests() {
    while (!waiting.isEmpty() && canStart()) {
      alone = false;
      waitingBytes -= waiting.getFirst().sizeBytes();
      start(waiting.removeFirst());
    }
  }

  private boolean canStart() {
    return !closing && (!alone || pending.isEmpty()) && pending.hasRoom();
  }

  private void start(RespRequest request) {
    RedisCommand command;
    try {
      if (request.problem() != null) {
        throw new CommandException(request.problem());
      }
      command = CommandTable.find(request);
    } catch (CommandException wrong) {
      pending.add(RequestMetrics.UNKNOWN, request, refuse(request, session.reject(request, wrong)));
      return;
    }
    String name = command.name();
    try {
      CommandPlan plan = plan(command, request);
      alone = plan instanceof CommandPlan.Alone;
      if (alone && !pending.isEmpty()) {
        waiting.addFirst(request);
        waitingBytes += request.sizeBytes();
      } else {
        pending.add(name, request, run(plan));
      }
    } catch (CommandException wrong) {
      if (!ConnectionCommands.NEVER_QUEUED.contains(name)) {
        session.breakTransaction();
      }
      pending.add(name, request, refuse(request, wrong.text()));
    }
  }

  private CommandPlan plan(RedisCommand command, RespRequest request) {
    if (!session.authenticated && !ConnectionCommands.BEFORE_AUTH.contains(command.name())) {
      throw new CommandException("NOAUTH Authentication required.");
    }
    if (session.inTransaction() && !ConnectionCommands.NEVER_QUEUED.contains(command.name())) {
      session.queue(request);
      return new CommandPlan.Answer(new RespReply.Status("QUEUED"));
    }
    return command.planner().plan(context, session, request);
  }

  private PendingReply refuse(RespRequest request, String error) {
    closing = request.malformed();
    return PendingReply.of(session.version, new RespReply.Failure(error), closing);
  }

  private PendingReply run(CommandPlan plan) {
    return switch (plan) {
      case CommandPlan.Answer(RespReply reply) -> {
        decoder.setRestricted(!session.authenticated);
        yield reply(reply);
      }
      case CommandPlan.AnswerAndClose(RespReply reply) -> {
        closing = true;
        yield PendingReply.of(session.version, reply, true);
      }
      case CommandPlan.OnKeys(var operations, var toReply) -> {
        var steps = new ArrayList<Step>(operations.size());
        operations.forEach(each -> steps.add(step(context.shardOf(each), each)));
        yield addSteps(steps, PendingReply.ofResults(session.version, store, steps, toReply));
      }
      case CommandPlan.OnAllShards(Operation operation, var toReply) -> {
        List<Step> steps =
            IntStream.range(0, store.count()).mapToObj(shard -> step(shard, operation)).toList();
        yield addSteps(steps, PendingReply.ofResults(session.version, store, steps, toReply));
      }
      case CommandPlan.IfAllAbsent(List<Operation.Put> puts) -> putIfAllAbsent(puts);
      case CommandPlan.Alone later -> runAlone(later);
      case CommandPlan.Execute() -> execute();
    };
  }

  private PendingReply reply(RespReply reply) {
    return PendingReply.of(session.version, reply, false);
  }

  private Step step(int shard, Operation operation) {
    return PendingReply.step(shard, operation, store.limits());
  }

  private PendingReply addSteps(List<Step> steps, PendingReply reply) {
    steps.forEach(lanes::add);
    return reply;
  }

  private PendingReply putIfAllAbsent(List<Operation.Put> puts) {
    var shards = puts.stream().map(each -> context.shardOf(each.key())).distinct().toList();
    if (shards.size() > 1) {
      throw TransactionPlan.crossSlot();
    }
    List<StoreBatch.Watched> absent =
        puts.stream().map(each -> new StoreBatch.Watched(each.key(), 0)).distinct().toList();
    var step =
        new Step(
            shards.getFirst(), new StoreBatch(List.copyOf(puts), absent, true, store.limits()));
    return addSteps(
        List.of(step),
        PendingReply.of(
            session.version,
            store,
            List.of(step),
            replies ->
                replies.getFirst().status() == BatchReply.Status.CONFLICT
                    ? RespReply.flag(false)
                    : ReplyErrors.toReply(
                        store, puts, replies.getFirst().results(), _ -> RespReply.flag(true))));
  }

  private PendingReply runAlone(CommandPlan.Alone later) {
    CompletionStage<RespReply> started = later.start().get();
    var reply = PendingReply.later(session.version);

    started.whenComplete((result, failure) ->
        channel
            .eventLoop()
            .execute(() -> {
              reply.complete(failure == null ? result : ReplyErrors.of(failure, false));
              advance();
            }));
    return reply;
  }

  private PendingReply execute() {
    List<RespRequest> requests = session.takeTransaction();
    List<StoreBatch.Watched> watched = List.copyOf(session.watched.values());
    session.watched.clear();
    var transaction = new TransactionPlan(context, session);
    requests.forEach(transaction::add);
    if (transaction.isEmpty() && watched.isEmpty()) {
      return reply(transaction.toReply(new BatchReply(BatchReply.Status.DONE, List.of())));
    }
    Step step = transaction.toStep(watched);
    return addSteps(
        List.of(step),
        PendingReply.of(
            session.version,
            store,
            List.of(step),
            replies -> transaction.toReply(replies.getFirst())));
  }

  private ExchangeState state() {
    if (!session.authenticated) {
      return ExchangeState.IDLE;
    } else if (!pending.isEmpty() || !waiting.isEmpty()) {
      return ExchangeState.BUSY;
    } else if (decoder.isWithinRequest()) {
      return ExchangeState.WAITING;
    }
    return decoder.requests() == 0 ? ExchangeState.UNUSED : ExchangeState.QUIET;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext handler, Throwable failure) {
    if (!(failure instanceof IOException)) {
      LOG.warn("closed the connection of [{}]", session.address, failure);
    }
    var _ = handler.close();
  }
}
