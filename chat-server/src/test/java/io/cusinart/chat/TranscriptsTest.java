package io.cusinart.chat;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.node.NodeServices;
import io.cusinart.core.transport.StreamManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * The lines that users read on two servers that share a room. CHAT and X numbers refer to the
 * behaviours of the original chat system.
 */
@Tag("cluster")
@SuppressWarnings("NullAway.Init") // assigned before the tests
@Tag("slow")
final class TranscriptsTest {

  private static LocalCluster cluster;
  private static List<ChatServer> servers;
  private static List<Talker> witnesses;

  private final List<Talker> talkers = new ArrayList<>();

  @BeforeAll
  static void start() throws IOException {
    cluster = Cusinart.local(2);
    servers =
        cluster.nodes().stream()
            .map(node -> ChatServer.start(node, settings(), new ChatLog(_ -> {}, _ -> {})))
            .toList();
    witnesses = List.of(witness(0, "a"), witness(1, "z"));
    witnesses.forEach(TranscriptsTest::awaitOnlyWitnesses);
  }

  private static ChatSettings settings() {
    return ChatSettings.defaults().withPort(0).withLines(new ChatSettings.Lines(100, 1_000, 1_000));
  }

  /** Connects a user who stays for all tests. */
  private static Talker witness(int server, String name) throws IOException {
    Talker witness = Talker.connect(servers.get(server).port());
    witness.write(name);
    witness.readsUntil("*** %s has connected".formatted(name));
    return witness;
  }

  /** Waits until both servers know the witnesses and nobody else. */
  private static void awaitOnlyWitnesses(Talker witness) {
    Awaitility.await("only the witnesses are connected")
        .until(() -> {
          witness.write("/who", "/tell nobody x");
          return witness.readsUntil("nobody is not connected").stream()
              .filter(line -> line.contains(" on local-"))
              .toList()
              .equals(List.of("*** a on local-1", "*** z on local-2"));
        });
  }

  @AfterAll
  static void stop() throws IOException {
    for (Talker witness : witnesses) {
      witness.close();
    }
    servers.forEach(ChatServer::close);
    cluster.close();
  }

  @AfterEach
  void leave() throws IOException {
    for (Talker each : talkers) {
      each.close();
    }
    talkers.clear();
    witnesses.forEach(TranscriptsTest::awaitOnlyWitnesses);
  }

  private Talker connect(int server) throws IOException {
    Talker talker = Talker.connect(servers.get(server).port());
    talkers.add(talker);
    return talker;
  }

  private Talker connect(int server, String name) throws IOException {
    Talker talker = connect(server);
    talker.write(name);
    talker.readsUntil("*** %s has connected".formatted(name));
    awaitNoticeOnBothServers(name);
    return talker;
  }

  /** A user who connects to the other server before the notice has arrived there would read it. */
  private static void awaitNoticeOnBothServers(String name) {
    witnesses.forEach(each -> each.readsUntil("*** %s has connected".formatted(name)));
  }

  /** CHAT-01, 02, 03, 05, 21. */
  @Test
  void usersAreAskedForANameUntilTheyChooseOneThatIsFreeAndAllowed() throws IOException {
    Talker ann = connect(0);
    ann.reads("What is your name ?");
    ann.writeBytes("\n\r\n");
    ann.reads("What is your name ?", "What is your name ?");
    ann.writeBytes("ann\r\n");
    ann.reads("*** ann has connected");
    awaitNoticeOnBothServers("ann");

    Talker other = connect(1);
    other.write("ann", "SYSTEM", "/ann", " ", "ann2");
    other.reads(
        "What is your name ?",
        "the name ann is in use, choose another",
        "What is your name ?",
        "the name SYSTEM is reserved, choose another",
        "What is your name ?",
        "a name cannot begin with /, choose another",
        "What is your name ?",
        "a name cannot be blank, choose another",
        "What is your name ?",
        "*** ann2 has connected");
    ann.reads("*** ann2 has connected");
  }

  /** CHAT-06, 07, 16, 20. */
  @Test
  void aLineReachesEverybodyOnceWithItsBytesUnchanged() throws IOException {
    Talker bob = connect(0, "bob");
    Talker cat = connect(1, "cat");
    bob.reads("*** cat has connected");

    bob.write("  two  words ", "", "\u00ff\u00fe", "\u001b[31mred");

    bob.reads(
        "<bob>:   two  words ",
        "<bob>: ",
        "*** your text is not UTF-8, others may see wrong characters: set your terminal to UTF-8, or use nc instead of telnet",
        "<bob>: \u00ff\u00fe",
        "<bob>: ^[[31mred");
    cat.reads("<bob>:   two  words ", "<bob>: ", "<bob>: \u00ff\u00fe", "<bob>: ^[[31mred");
  }

  /** CHAT-08, 09, 22; X11. */
  @Test
  void aPrivateMessageReachesOnlyItsRecipient() throws IOException {
    Talker dan = connect(0, "dan");
    Talker eve = connect(1, "eve");
    dan.reads("*** eve has connected");

    dan.write("/tell eve  how   are you", "/tell eve", "/tell nobody x", "/tell", "/tell dan me");

    eve.reads("*dan*: how are you", "*dan*: ");
    dan.reads("nobody is not connected", "unrecognized command: /tell", "*dan*: me");
  }

  /** CHAT-10, 11, 17, 23; X5, X7. */
  @Test
  void aKickedUserIsDisconnectedAndItsNameIsFree() throws IOException {
    Talker fay = connect(0, "fay");
    Talker gus = connect(1, "gus");
    fay.reads("*** gus has connected");

    fay.write("/kick gus", "/kick", "/kick nobody", "/kick a b");

    gus.reads("you have been kicked: by fay");
    gus.isCutOff();
    List<String> before = fay.readsUntil("*** gus has disconnected");
    assertThat(before).contains("*** you kicked gus");
    Talker again = connect(1, "gus");
    again.write("/kick fay");
    fay.readsUntil("you have been kicked: by gus");
    fay.isCutOff();
    again.reads("*** you kicked fay", "*** fay has disconnected");
    again.write("/kick gus");
    again.reads("you have been kicked: by gus");
    again.isCutOff();
  }

  /** CHAT-13, 14, 15. */
  @Test
  void theLastLineOfAUserWhoLeavesIsDeliveredBeforeTheNotice() throws IOException {
    Talker hal = connect(0, "hal");
    Talker ivy = connect(1);
    ivy.write("ivy", "one", " /quit ", "never");
    hal.reads("*** ivy has connected", "<ivy>: one", "*** ivy has disconnected");
    ivy.reads("What is your name ?", "*** ivy has connected", "<ivy>: one");
    ivy.isCutOff();

    Talker jim = connect(1);
    jim.writeBytes("jim\nwithout an end");
    jim.finish();
    hal.reads("*** jim has connected", "<jim>: without an end", "*** jim has disconnected");
    jim.reads("What is your name ?", "*** jim has connected", "<jim>: without an end");
    jim.isCutOff();
  }

  @Test
  void whoListsTheUsersOfAllServers() throws IOException {
    Talker kim = connect(0, "kim");
    Talker _ = connect(1, "leo");
    kim.reads("*** leo has connected");

    kim.write("/who");

    kim.reads("*** a on local-1", "*** kim on local-1", "*** leo on local-2", "*** z on local-2");
  }

  /** X12. */
  @Test
  void aLineThatIsTooLongIsNotSentAndItsSenderIsTold() throws IOException {
    Talker max = connect(0, "max");

    max.write("x".repeat(101), "y".repeat(100));

    max.reads("*** not sent: a line has at most 100 bytes", "<max>: " + "y".repeat(100));
  }

  /** X2. Fails if a name is reserved for several users. */
  @Test
  void oneOfSixUsersGetsANameThatAllRequestAtOnce() throws IOException {
    for (int round = 0; round < 20; round++) {
      String name = "wanted-" + round;
      List<Talker> all = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        all.add(connect(i % 2));
      }
      all.forEach(each -> each.reads("What is your name ?"));
      all.forEach(each -> each.write(name));

      assertThat(all.stream().map(Talker::next))
          .containsOnlyOnce("*** %s has connected".formatted(name))
          .containsOnly(
              "*** %s has connected".formatted(name),
              "the name %s is in use, choose another".formatted(name));
      leave();
    }
  }

  /** Fails if a server that reconnects does not send the events that were missed. */
  @Test
  void noLineIsLostOrDuplicatedWhenTheServersReconnect() throws IOException {
    Talker ned = connect(0, "ned");
    Talker oda = connect(1, "oda");
    ned.reads("*** oda has connected");

    for (int i = 0; i < 600; i++) {
      if (i % 200 == 100) {
        var services = (NodeServices) cluster.nodes().get(i / 200 % 2).services();
        StreamManager streams = services.streams();
        streams.restart(streams.settings()).toCompletableFuture().join();
      }
      ned.write(String.valueOf(i));
    }

    oda.reads(IntStream.range(0, 600).mapToObj("<ned>: %d"::formatted).toArray(String[]::new));
  }

  /** The server's writes fail while lines wait for the rate limit, and others in the socket. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void allLinesOfAUserWhoClosesWithoutReadingAreDelivered() throws IOException {
    Talker pam = connect(0, "pam");
    String lines = IntStream.range(0, 2_000).mapToObj(i -> i + "\n").collect(Collectors.joining());

    try (var bot = new Socket(InetAddress.getLoopbackAddress(), servers.get(1).port())) {
      bot.getOutputStream().write(("bot\n" + lines).getBytes(StandardCharsets.UTF_8));
    }

    pam.reads("*** bot has connected");
    assertThat(pam.readsUntil("*** bot has disconnected"))
        .hasSize(2_000)
        .isEqualTo(lines.lines().map(each -> "<bot>: " + each).toList());
  }

  @Test
  void connectionsThatAreResetFreeThePlacesOfTheirAddress() throws IOException {
    Talker quin = connect(0, "quin");
    for (int i = 0; i < 70; i++) {
      try (var bot = new Socket(InetAddress.getLoopbackAddress(), servers.getFirst().port())) {
        bot.setSoLinger(true, 0);
        bot.getOutputStream().write("reset\n".getBytes(StandardCharsets.UTF_8));
        quin.reads("*** reset has connected");
      }
      quin.reads("*** reset has disconnected");
    }
  }
}
