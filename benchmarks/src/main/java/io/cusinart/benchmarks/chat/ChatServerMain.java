package io.cusinart.benchmarks.chat;

import io.cusinart.chat.ChatLog;
import io.cusinart.chat.ChatServer;
import io.cusinart.chat.ChatSettings;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.ParentWatch;
import java.util.Arrays;

/**
 * A process with a node and a chat server: {@code NAME CHAT_PORT NODE_PORT SEED...}. Its settings
 * are system properties.
 */
final class ChatServerMain {

  /** Printed when clients can connect. */
  static final String UP = "clients may connect";

  private ChatServerMain() {}

  /** Starts the node and the server. Their threads keep the JVM alive. */
  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    Cusinart node =
        Cusinart.start(
            NodeSettings.defaults()
                .withName(args[0])
                .withPort(Integer.parseInt(args[2]))
                .withSeeds(Arrays.asList(args).subList(3, args.length)));
    ChatSettings settings = ChatSettings.defaults().withPort(Integer.parseInt(args[1]));
    var _ = ChatServer.start(node, settings, new ChatLog(_ -> {}, System.out::println));
    System.out.println(UP);
  }
}
