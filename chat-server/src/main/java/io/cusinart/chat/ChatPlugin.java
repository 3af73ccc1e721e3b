package io.cusinart.chat;

import com.typesafe.config.Config;
import io.cusinart.core.Cusinart;
import io.cusinart.core.console.AtomicSettings;
import io.cusinart.core.console.Configurators;
import io.cusinart.core.console.LiveSetting;
import io.cusinart.core.console.RecordConfigurator;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The service {@code chat}: a {@link ChatServer}. Its port with TLS is published as {@code
 * chat-tls}. Thread-safe.
 */
public final class ChatPlugin implements NodePlugin, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ChatPlugin.class);

  private final Optional<ChatSettings> preset;
  private final ChatLog log;
  private volatile Optional<ChatServer> server = Optional.empty();

  /** Creates the plugin with the settings and the log of its node. */
  public ChatPlugin() {
    this.preset = Optional.empty();
    this.log = new ChatLog(LOG::info, LOG::warn);
  }

  /** Creates the plugin with these settings and this log. */
  public ChatPlugin(ChatSettings settings, ChatLog log) {
    this.preset = Optional.of(settings);
    this.log = log;
  }

  @Override
  public Optional<String> name() {
    return Optional.of("chat");
  }

  @Override
  public int order() {
    return -100;
  }

  @Override
  public void checkSettings(Config config) {
    var _ = ChatSettings.from(config);
  }

  @Override
  public void start(KernelServices node) {
    ChatSettings settings = preset.orElseGet(() -> ChatSettings.from(node.config()));
    ChatServer started = ChatServer.start(node.service(Cusinart.class), settings, log);
    server = Optional.of(started);
    node.publishAddress("chat", new InetSocketAddress(settings.host(), started.port()));
    started
        .tlsPort()
        .ifPresent(
            port -> node.publishAddress("chat-tls", new InetSocketAddress(settings.host(), port)));
    var limit = new AtomicSettings<>(settings.connections().most());
    var _ = limit.onChange((_, next) -> started.setMaxConnections(next));
    LiveSetting<Integer> key =
        LiveSetting.<Integer>whole("MaxConnections", "open connections of chat users", 1, 1_000_000)
            .in(value -> value, (_, next) -> next);
    node.findService(Configurators.class)
        .ifPresent(live -> live.register(new RecordConfigurator<>("Chat", limit, List.of(key))));
  }

  /** Disconnects the users. The node does that too when it is closed. */
  @Override
  public void close() {
    server.ifPresent(ChatServer::close);
  }
}
