package io.cusinart.core.transport.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.NodeSettings;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.slf4j.LoggerFactory;

/** The clients of one account. {@code OtherAccountsIT} has those of others, which needs root. */
@EnabledOnOs(OS.LINUX)
final class AccountGuardTest {

  private final EventLoopGroup group =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final AtomicInteger served = new AtomicInteger();
  private final List<Socket> clients = new ArrayList<>();
  private final List<String> logged = new CopyOnWriteArrayList<>();
  private final Logger audit = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
  private final AppenderBase<ILoggingEvent> log =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          logged.add(event.getFormattedMessage());
        }
      };
  private Channel port;

  /** Binds a server that echoes, and that accepts no connection until {@link #accept}. */
  @BeforeEach
  void listen() {
    log.start();
    audit.addAppender(log);
    port =
        new ServerBootstrap()
            .group(group)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.AUTO_READ, false)
            .handler(new AccountGuard(AllowedAccounts.own(), HttpRefusal::encode))
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    served.incrementAndGet();
                    channel.pipeline().addLast(new Echo());
                  }
                })
            .bind("127.0.0.1", 0)
            .syncUninterruptibly()
            .channel();
  }

  private static final class Echo extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      var _ = context.writeAndFlush(bytes);
    }
  }

  @AfterEach
  void close() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
    group.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    audit.detachAppender(log);
  }

  private void accept() {
    port.config().setAutoRead(true);
  }

  private Socket send(String request) throws IOException {
    var client = new Socket();
    clients.add(client);
    client.connect(port.localAddress());
    client.setSoTimeout(60_000);
    client.getOutputStream().write(request.getBytes(UTF_8));
    return client;
  }

  @Test
  void burstOfSeveralBatchesIsServedAlthoughItsClientsHaveEndedTheirOutput() throws IOException {
    for (int i = 0; i < 100; i++) {
      send("request " + i).shutdownOutput();
    }
    accept();

    for (int i = 0; i < clients.size(); i++) {
      assertThat(clients.get(i).getInputStream()).hasContent("request " + i);
    }
    assertThat(logged).isEmpty();
  }

  @Test
  void clientsThatHaveClosedAreRefusedAndLoggedOnce() throws IOException {
    for (int i = 0; i < 5; i++) {
      send("request").close();
    }
    Socket waiting = send("x");
    accept();

    assertThat(waiting.getInputStream().read()).isEqualTo('x');
    await().atMost(Duration.ofSeconds(60)).until(() -> !logged.isEmpty());
    assertThat(logged).singleElement().asString().contains("had closed the connection");
    assertThat(served).hasValue(1);
  }

  @Test
  void clientThatOnlyTestsThePortIsNotLogged() throws IOException {
    send("").close();
    Socket waiting = send("x");
    accept();

    assertThat(waiting.getInputStream().read()).isEqualTo('x');
    assertThat(logged).isEmpty();
  }

  private static AllowedAccounts allowing(String accounts) {
    return AllowedAccounts.of(
        NodeSettings.from(
            ConfigFactory.parseString("cusinart.node.allowed-accounts = " + accounts)
                .withFallback(ConfigFactory.load())));
  }

  @Test
  void settingAllowsExactlyItsAccounts() {
    AllowedAccounts accounts = allowing("[\"54321\"]");

    assertThat(accounts.allows(new Account.Known(54_321))).isTrue();
    assertThat(accounts.allows(new Account.Known(54_322))).isFalse();
    assertThat(AllowedAccounts.own().allows(new Account.Known(54_321))).isFalse();
  }

  @Test
  void clientWhoseSocketIsNotInTheTableLearnsTheCauseUnlessEverybodyIsAdmitted() {
    var translated =
        new Socket() {
          @Override
          public SocketAddress getLocalSocketAddress() {
            return port.localAddress();
          }

          @Override
          public SocketAddress getRemoteSocketAddress() {
            return port.localAddress();
          }
        };

    assertThat(AllowedAccounts.own().refusalOf(translated).orElseThrow())
        .contains("lacks its socket")
        .endsWith("\"*\" in node.allowed-accounts");
    assertThat(logged).singleElement().asString().contains("lacks its socket");
    assertThat(allowing("[\"*\"]").refusalOf(translated)).isEmpty();
    assertThat(allowing("[\"*\"]").appliesTo(port.localAddress())).isFalse();
  }

  @Test
  void overflowIdIsUnknownUnlessTheNamespaceMapsAllAccounts() {
    var container = UserNamespace.of(List.of("  0  1000  1", "  1  100000  65536"), "65534");
    var host = UserNamespace.of(List.of("         0          0 4294967295"), "65534");

    assertThat(container.accountOf(65_534)).isEqualTo(Account.Unknown.UNMAPPED);
    assertThat(container.accountOf(0)).isEqualTo(new Account.Known(0));
    assertThat(host.accountOf(65_534)).isEqualTo(new Account.Known(65_534));
  }

  @Test
  void mistypedAccountIsRefused() {
    assertThatThrownBy(() -> allowing("[no-such-account]"))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("node.allowed-accounts", "[no-such-account]");
  }
}
