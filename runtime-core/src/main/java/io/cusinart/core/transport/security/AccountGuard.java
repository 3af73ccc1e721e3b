package io.cusinart.core.transport.security;

import io.cusinart.core.transport.security.SocketTable.Ends;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The handler of a listening Netty channel that passes on only the connections of {@link
 * AllowedAccounts}. The others never reach the handlers of the server. Confined to the channel's
 * event loop.
 *
 * <p>The accounts of a batch of connections are read together on another thread. Further
 * connections wait in the backlog of the socket meanwhile.
 */
public final class AccountGuard extends ChannelInboundHandlerAdapter {

  private static final int MAX_BATCH = 64;

  /** The number of refused connections that wait for their reply; further ones are closed. */
  private static final int MAX_REFUSED = 64;

  private static final long REFUSED_SECONDS = 5;

  /** Encodes a refusal in the protocol of a port. */
  @FunctionalInterface
  public interface Reply {
    /** Returns the reply to a client whose first bytes are {@code request}. */
    ByteBuf encode(ByteBuf request, String reason);
  }

  private final AllowedAccounts accounts;
  private final Reply reply;
  private final List<Channel> accepted = new ArrayList<>();
  private final ExecutorService reader =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("cusinart-accounts", true));
  private int refused;

  /** Creates the guard of one port. */
  public AccountGuard(AllowedAccounts accounts, Reply reply) {
    this.accounts = accounts;
    this.reply = reply;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    context.fireChannelActive();
    if (accounts.appliesTo(context.channel().localAddress())) {
      MaxMessagesRecvByteBufAllocator reads = context.channel().config().getRecvByteBufAllocator();
      reads.maxMessagesPerRead(MAX_BATCH);
    } else {
      context.pipeline().remove(this);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object connection) {
    accepted.add((Channel) connection);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (!accepted.isEmpty()) {
      List<Channel> batch = List.copyOf(accepted);
      reader.execute(() -> check(context, batch));
      accepted.clear();
      context.channel().config().setAutoRead(false);
    }
  }

  /** Runs on the reader's thread. */
  private void check(ChannelHandlerContext context, List<Channel> batch) {
    var owners = new HashMap<Ends, Account>();
    var allowed = new ArrayList<Channel>();
    try {
      Set<Ends> clients = batch.stream().map(AccountGuard::clientOf).collect(Collectors.toSet());
      owners.putAll(accounts.ownersOf(clients));
      for (Channel each : batch) {
        if (accounts.allows(AllowedAccounts.accountIn(owners, clientOf(each)))) {
          allowed.add(each);
        }
      }
    } finally {
      // The port must accept connections again even if this thread has run out of memory.
      try {
        context.executor().execute(() -> onChecked(context, batch, allowed, owners));
      } catch (RejectedExecutionException _) {
        batch.forEach(each -> each.unsafe().closeForcibly());
      }
    }
  }

  private static Ends clientOf(Channel connection) {
    return new Ends(connection.remoteAddress(), connection.localAddress());
  }

  private void onChecked(
      ChannelHandlerContext context,
      List<Channel> batch,
      List<Channel> allowed,
      Map<Ends, Account> owners) {
    Channel port = context.channel();
    port.config().setAutoRead(true);
    for (Channel each : batch) {
      if (port.isOpen() && allowed.contains(each)) {
        context.fireChannelRead(each);
      } else if (port.isOpen() && refused < MAX_REFUSED) {
        Account account = AllowedAccounts.accountIn(owners, clientOf(each));
        each.pipeline().addLast(new Refusal(account, port.localAddress()));
        var _ = port.eventLoop().register(each);
        refused++;
      } else {
        each.unsafe().closeForcibly();
      }
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    reader.shutdown();
    accepted.forEach(each -> each.unsafe().closeForcibly());
  }

  /**
   * Answers the first bytes of a refused client, and discards the rest. A client that only tests if
   * the port is open is not logged.
   */
  private final class Refusal extends SimpleChannelInboundHandler<ByteBuf> {
    private final Account account;
    private final SocketAddress listening;
    private boolean hasAnswered;

    Refusal(Account account, SocketAddress listening) {
      this.account = account;
      this.listening = listening;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      Runnable close =
          () -> {
            var _ = context.close();
          };
      Future<?> deadline = context.executor().schedule(close, REFUSED_SECONDS, TimeUnit.SECONDS);
      context
          .channel()
          .closeFuture()
          .addListener(_ -> {
            deadline.cancel(false);
            refused--;
          });
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf request) {
      if (!hasAnswered) {
        hasAnswered = true;
        // Closing the socket while it has unread input would reset it, and lose the reply.
        context
            .writeAndFlush(reply.encode(request, accounts.refuse(account, listening)))
            .addListener(_ -> {
              var _ = ((DuplexChannel) context.channel()).shutdownOutput();
            });
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close();
    }
  }
}
