package io.cusinart.chat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.cusinart.chat.SimulatedChatServer.SimulatedUser;
import io.cusinart.core.TestSeed;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The room of several servers while connections, nodes and the network fail, in simulated time. A
 * failure names the seed that repeats it: {@code -Dcusinart.test.seed=…}.
 */
@Tag("pure")
@Tag("slow")
final class ChatSimulationTest {

  private static final int SEEDS = TestSeed.count(100);
  private static final String MISSED = "*** the users on node-1 have missed some of your lines";

  private static void forAllSeeds(LongConsumer test) {
    long first = TestSeed.get();
    for (long seed = first; seed < first + SEEDS; seed++) {
      long current = seed;
      assertThatCode(() -> test.accept(current))
          .as("cusinart.test.seed=%d", seed)
          .doesNotThrowAnyException();
    }
  }

  private static Stream<String> linesFrom(String name, SimulatedUser reader) {
    return reader.lines.stream().filter(line -> line.startsWith("<%s>".formatted(name)));
  }

  private static String[] numbers(String name, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> "<%s>: %d".formatted(name, i))
        .toArray(String[]::new);
  }

  private static List<String> notices(SimulatedUser reader) {
    return reader.lines.stream().filter(line -> line.startsWith("*** ")).toList();
  }

  /** Fails if a server takes an event after a gap, resumes at a wrong one, or does not resume. */
  @Test
  void everyLineArrivesOnceAndInOrderWhenConnectionsAreLost() {
    forAllSeeds(seed -> {
      var world = new SimulatedChat(3, seed);
      List<SimulatedUser> users =
          IntStream.range(0, 3).mapToObj(i -> world.enter(i, "user-" + i)).toList();
      int count = 450;
      for (int i = 0; i < count; i++) {
        if (i % 150 == 0) {
          world.advance(2_100); // so that the connections open again without a long pause
        }
        String text = String.valueOf(i);
        users.forEach(user -> user.write(text));
        world.cluster.advance(Duration.ofNanos(world.pick(3_000_000)));
        if (i % 150 == 10) {
          world.cluster.disconnect(world.anyNode(), world.anyNode());
        }
      }
      world.advance(5_000);

      for (SimulatedUser reader : users) {
        for (int i = 0; i < 3; i++) {
          assertThat(linesFrom("user-" + i, reader)).containsExactly(numbers("user-" + i, count));
        }
        assertThat(reader.lines).noneMatch(line -> line.endsWith(" has disconnected"));
        assertThat(reader.lines).noneMatch(line -> line.contains("have missed"));
      }
    });
  }

  /** Fails if the loss of a server's connection is not noticed. */
  @Test
  void usersOfKilledServerAreGoneWithinTwoSecondsAndOthersMissNoLine() {
    forAllSeeds(seed -> {
      var world = new SimulatedChat(3, seed);
      SimulatedUser ann = world.enter(0, "ann");
      SimulatedUser bob = world.enter(1, "bob");
      SimulatedUser cat = world.enter(2, "cat");
      bob.write("/tell cat before");
      world.advance(100);
      world.kill(2);
      bob.write("/tell cat after");
      for (int i = 0; i < 100; i++) {
        bob.write(String.valueOf(i));
        world.advance(20);
      }

      assertThat(cat.lines).contains("*bob*: before");
      assertThat(bob.lines).containsOnlyOnce("cat is not connected");
      assertThat(linesFrom("bob", ann)).containsExactly(numbers("bob", 100));
      assertThat(notices(ann))
          .endsWith("*** cat has connected", "*** cat has disconnected")
          .hasSize(4);
      world.enter(0, "cat");
      assertThat(world.servers.get(1).log).containsExactly("server node-3 is gone");
    });
  }

  /** Fails if only the farewell of a server tells the others that it has closed. */
  @Test
  void usersAreRemovedWhenTheFarewellOfTheirServerIsLost() {
    forAllSeeds(seed -> {
      var world = new SimulatedChat(2, seed);
      SimulatedUser ann = world.enter(0, "ann");
      world.enter(1, "bob");
      world.cluster.cut(world.cluster.node(1), world.cluster.node(2));
      var closed = world.servers.get(1).close();
      world.advance(12_000);
      world.cluster.joinAll();
      world.advance(2_000);

      assertThat(closed).isCompleted();
      assertThat(notices(ann)).endsWith("*** bob has connected", "*** bob has disconnected");
    });
  }

  /** Fails if the second server's users are added to those of the first, which stay for ever. */
  @Test
  void usersAreRemovedWhenTheirServerIsReplacedOnTheSameNode() {
    forAllSeeds(seed -> {
      var world = new SimulatedChat(2, seed);
      SimulatedUser ann = world.enter(0, "ann");
      world.enter(1, "bob");
      world.cluster.cut(world.cluster.node(1), world.cluster.node(2));
      var _ = world.servers.get(1).close();
      world.advance(2_000);
      world.cluster.disconnect(world.cluster.node(1), world.cluster.node(2));
      world.cluster.joinAll();
      world.replace(1);
      world.advance(3_000);

      assertThat(notices(ann)).endsWith("*** bob has connected", "*** bob has disconnected");
    });
  }

  /**
   * Fails if a suspected server can return by connecting again, or if one that was never
   * disconnected does not send its users again.
   */
  @Test
  void usersReturnWhenTheirNodeIsNoLongerSuspected() {
    forAllSeeds(seed -> {
      var world = new SimulatedChat(2, seed);
      SimulatedUser ann = world.enter(0, "ann");
      SimulatedUser bob = world.enter(1, "bob");
      world.cluster.node(2).suspect();
      world.advance(3_000);
      if (seed % 2 == 0) {
        world.cluster.disconnect(world.cluster.node(1), world.cluster.node(2));
        world.advance(3_000);
      }
      assertThat(notices(ann)).endsWith("*** bob has disconnected");

      world.cluster.node(2).trust();
      world.advance(500);
      bob.write("hello");
      world.advance(100);

      assertThat(ann.lines).endsWith("*** bob has connected", "<bob>: hello");
    });
  }

  /** Fails if a server that could not take all events goes on without them. */
  @Test
  void serverThatMissedTooMuchSeesTheUsersOfTheOtherLeaveAndReturn() {
    var world = new SimulatedChat(2, 1);
    SimulatedUser ann = world.enter(0, "ann");
    SimulatedUser bob = world.enter(1, "bob");
    world.cluster.node(1).pause();
    for (int i = 0; i < 40; i++) {
      bob.write("x".repeat(1 << 20));
      world.advance(1);
    }
    world.cluster.node(1).resume();
    world.advance(3_000);
    bob.write("hello");
    world.advance(100);

    assertThat(notices(ann))
        .containsExactly(
            "*** ann has connected",
            "*** bob has connected",
            "*** bob has disconnected",
            "*** bob has connected");
    assertThat(ann.lines).endsWith("*** bob has connected", "<bob>: hello");
    assertThat(notices(bob)).containsOnlyOnce(MISSED);
  }

  @Test
  void onlyTheWriterOfMissedLinesIsTold() {
    forAllSeeds(seed -> {
      var world = new SimulatedChat(2, seed);
      SimulatedUser ann = world.enter(0, "ann");
      SimulatedUser bob = world.enter(1, "bob");
      SimulatedUser cat = world.enter(1, "cat");
      cat.write("before");
      world.cluster.node(2).suspect();
      world.advance(3_000);
      bob.write("unheard");
      world.advance(100);
      world.cluster.node(2).trust();
      world.advance(3_000);

      assertThat(ann.lines).contains("<cat>: before").doesNotContain("<bob>: unheard");
      assertThat(bob.lines).containsOnlyOnce(MISSED);
      assertThat(cat.lines).doesNotContain(MISSED);
    });
  }

  @Test
  void usersOfNodeThatLeavesHaveLeftAtOnce() {
    forAllSeeds(seed -> {
      var world = new SimulatedChat(2, seed);
      SimulatedUser ann = world.enter(0, "ann");
      SimulatedUser bob = world.enter(1, "bob");

      world.cluster.node(2).leave();

      assertThat(bob.lines).endsWith("*** this server closes");
      assertThat(notices(ann)).endsWith("*** bob has connected", "*** bob has disconnected");
      world.advance(5_000);
      assertThat(world.servers.getFirst().log).isEmpty();
    });
  }

  /** X3, X9. Fails if a server does not resume in another incarnation of its node. */
  @Test
  void partitionOf30SecondsHealsWithOneNoticePerUser() {
    forAllSeeds(seed -> {
      var world = new SimulatedChat(3, seed);
      SimulatedUser eve = world.enter(0, "eve");
      SimulatedUser fay = world.enter(2, "fay");
      world.cluster.isolate(world.cluster.node(3));
      world.advance(3_000);
      world.cluster.node(3).suspect();
      world.advance(5_000);
      world.cluster.node(3).remove();
      world.advance(5_000);
      SimulatedUser first = world.enter(0, "gus");
      SimulatedUser second = world.enter(2, "gus");
      fay.write("alone");
      world.advance(17_000);
      world.cluster.joinAll();
      world.advance(500); // in which the node learns that it was removed
      world.cluster.node(3).rejoin();
      world.advance(5_000);
      for (String number : numbers("fay", 100)) {
        fay.write(number.substring("<fay>: ".length()));
      }
      world.advance(1_000);

      assertThat(notices(eve))
          .containsExactly(
              "*** eve has connected",
              "*** fay has connected",
              "*** fay has disconnected",
              "*** gus has connected",
              "*** fay has connected");
      assertThat(notices(fay).stream().filter(line -> line.startsWith("*** eve ")))
          .containsExactly("*** eve has disconnected", "*** eve has connected");
      assertThat(second.lines)
          .contains(
              "*** the name gus belongs to somebody on node-1 who had it before you, choose another");
      assertThat(fay.lines).containsOnlyOnce(MISSED);
      assertThat(first.isNamed()).isTrue();
      assertThat(linesFrom("fay", eve)).containsExactly(numbers("fay", 100));
    });
  }

  /** X2, X4, X8. Fails if a name has two users, or if servers disagree for good. */
  @Test
  void serversAgreeOnUsersAfterCrashesCutsAndPauses() {
    forAllSeeds(seed -> {
      var world = new SimulatedChat(3, seed);
      for (int step = 0; step < 80; step++) {
        world.doAnything();
        world.advance(world.pick(400));
      }
      world.cluster.joinAll();
      world.advance(30_000);

      for (int i = 0; i < 3; i++) {
        world.enter(i, "observer-" + i);
      }
      List<String> named =
          world.servers.stream()
              .flatMap(server -> server.users().stream())
              .filter(SimulatedUser::isNamed)
              .map(SimulatedUser::name)
              .sorted()
              .toList();
      assertThat(named).doesNotHaveDuplicates();
      for (SimulatedChatServer server : world.servers) {
        assertThat(server.users()).noneMatch(SimulatedUser::isWaiting);
        assertThat(world.who(server)).isEqualTo(named);
      }
    });
  }
}
