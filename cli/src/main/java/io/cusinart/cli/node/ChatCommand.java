package io.cusinart.cli.node;

import io.cusinart.chat.ChatLog;
import io.cusinart.chat.ChatPlugin;
import io.cusinart.chat.ChatSettings;
import io.cusinart.core.settings.NodeSettings;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A preset of {@code node} with the service {@code chat}. Runs until SIGTERM. */
@Command(
    name = "chat",
    mixinStandardHelpOptions = true,
    description =
        "Runs a chat server. The servers of a cluster share one room; connect with nc or telnet.")
public final class ChatCommand implements Callable<Integer> {

  @Option(
      names = "--port",
      description = "Port for users; 0 picks a free one. Default: the configured port, or 44444.")
  private @Nullable Integer port;

  @Option(names = "--tls-port", description = "Additional port for users with TLS; requires --tls.")
  private @Nullable Integer tlsPort;

  @Option(
      names = "--name",
      description =
          "Name of the node, unique in the cluster. Default: made of the host name and the port.")
  private @Nullable String name;

  @Option(
      names = "--node-port",
      description = "Port for other servers. Default: the configured port, or a free one.")
  private @Nullable Integer nodePort;

  @Mixin private NodeOptions options = new NodeOptions();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    options.load();
    ChatSettings settings = chatSettings();
    PrintWriter out = spec.commandLine().getOut();
    var chat =
        new ChatPlugin(settings, new ChatLog(out::println, spec.commandLine().getErr()::println));
    NodeProcess process =
        options.start(
            nodeSettings(settings),
            Optional.of(new NodeProcess.OwnPlugin(chat, chat::close)),
            spec.commandLine());
    process.portOf("chat").ifPresent(actual -> out.println("Listening on port " + actual));
    process
        .portOf("chat-tls")
        .ifPresent(actual -> out.println("Listening on port " + actual + " (TLS)"));
    return process.awaitEnd();
  }

  private ChatSettings chatSettings() {
    ChatSettings settings = options.config().chat();
    if (port != null) {
      settings = settings.withPort(port);
    }
    return tlsPort == null ? settings : settings.withTlsPort(tlsPort);
  }

  /** Returns the settings of the node. Options take precedence over the configuration file. */
  private NodeSettings nodeSettings(ChatSettings chat) {
    NodeSettings settings =
        options.settings(name == null ? DefaultNodeName.of("chat", chat.port()) : name);
    return nodePort == null ? settings : settings.withPort(nodePort);
  }
}
