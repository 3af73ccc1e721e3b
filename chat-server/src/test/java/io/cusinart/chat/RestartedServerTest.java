package io.cusinart.chat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The first server of a chat, which has no seeds, and its end and restart. */
@Tag("cluster")
@Timeout(120)
@Tag("slow")
final class RestartedServerTest {

  private static Cusinart startNode(String name, int port, List<String> seeds) {
    return Cusinart.start(NodeSettings.defaults().withName(name).withPort(port).withSeeds(seeds));
  }

  private static ChatServer startChat(Cusinart node) {
    return ChatServer.start(
        node, ChatSettings.defaults().withPort(0), new ChatLog(_ -> {}, _ -> {}));
  }

  private static boolean sees(Talker user, String other) {
    user.write("/who", "/tell nobody x");
    return user.readsUntil("nobody is not connected").stream()
        .anyMatch(line -> line.startsWith("*** " + other + " on "));
  }

  /** Fails if the restarted server forms a cluster of its own for good. */
  @Test
  void theFirstServerReturnsToItsRoomWhenItIsStartedAgainWithoutSeeds() throws IOException {
    int port = FreePorts.pick(1).getFirst();
    Cusinart first = startNode("one", port, List.of());
    try (Cusinart second = startNode("two", 0, List.of("127.0.0.1:" + port));
        ChatServer stays = startChat(second);
        Talker bob = Talker.connect(stays.port(), "bob")) {
      startChat(first).close();
      first.close();

      try (Cusinart again = startNode("one", port, List.of());
          ChatServer restarted = startChat(again);
          Talker ann = Talker.connect(restarted.port(), "ann")) {
        await("ann and bob to see each other")
            .atMost(Duration.ofSeconds(60))
            .until(() -> sees(ann, "bob") && sees(bob, "ann"));
        ann.write("hello");

        bob.readsUntil("<ann>: hello");
      }
    }
  }

  /** Fails if only {@code ChatServer.close} tells the users that the server closes. */
  @Test
  void usersAreToldWhenTheNodeOfTheirServerIsClosed() throws IOException {
    Cusinart node = startNode("alone", 0, List.of());
    try (ChatServer chat = startChat(node);
        Talker cat = Talker.connect(chat.port(), "cat")) {
      node.close();

      assertThat(cat.next()).isEqualTo("*** this server closes");
      cat.isCutOff();
    }
  }
}
