package io.cusinart.chat;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@Tag("slow")
final class ChatServerStartTest {

  private static ChatServer start(Cusinart node) {
    return ChatServer.start(
        node, ChatSettings.defaults().withPort(0), new ChatLog(_ -> {}, _ -> {}));
  }

  /**
   * Fails if a server accepts users before it and the other servers know each other: a name is then
   * assigned twice, and the first user is never announced.
   */
  @Test
  void aNewServerKnowsTheNamesOfTheOthersBeforeItAcceptsUsers() throws IOException {
    try (LocalCluster cluster = Cusinart.local(2);
        ChatServer first = start(cluster.nodes().getFirst());
        Talker ann = Talker.connect(first.port(), "ann")) {
      for (int i = 0; i < 5; i++) {
        try (ChatServer next = start(cluster.nodes().getLast());
            Talker bob = Talker.connect(next.port())) {
          bob.write("ann", "bob");
          bob.reads(
              "What is your name ?",
              "the name ann is in use, choose another",
              "What is your name ?",
              "*** bob has connected");
          ann.reads("*** bob has connected");
        }
        ann.reads("*** bob has disconnected");
      }
    }
  }

  @Test
  void aSecondChatServerOnOneNodeIsRefused() {
    try (LocalCluster cluster = Cusinart.local(1);
        ChatServer _ = start(cluster.nodes().getFirst())) {
      assertThatThrownBy(() -> start(cluster.nodes().getFirst()))
          .hasMessage("node local-1 has a chat server already; close it first");
    }
  }
}
