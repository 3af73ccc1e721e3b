package io.cusinart.chat.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class BroadcastWriterTest {

  private static final int SEEDS = TestSeed.count(2_000);
  private static final int OUTPUTS = 100;

  /** A user, with the text that it should receive according to the enqueued outputs. */
  private static final class User {
    final EmbeddedChannel channel = new EmbeddedChannel();
    final Client client;
    final StringBuilder expected = new StringBuilder();
    boolean subscribed;
    boolean closed;

    User(BroadcastWriter writer) {
      client = new Client(channel, writer);
    }

    void expect(String line) {
      if (!closed) {
        expected.append(line).append('\n');
      }
    }

    String received() {
      var read = new StringBuilder();
      for (ByteBuf next; (next = channel.readOutbound()) != null; next.release()) {
        read.append(next.toString(StandardCharsets.ISO_8859_1));
      }
      return read.toString();
    }
  }

  private static void enqueueRandomOutput(
      Random random, BroadcastWriter writer, List<User> users, String line) {
    User user = users.get(random.nextInt(users.size()));
    switch (random.nextInt(10)) {
      case 0, 1 -> {
        writer.enqueue(new BroadcastWriter.Send(user.client, line));
        user.expect(line);
      }
      case 2, 3 -> {
        if (!user.closed) {
          writer.enqueue(new BroadcastWriter.Subscribe(user.client));
          user.subscribed = true;
        }
      }
      case 4 -> {
        writer.enqueue(new BroadcastWriter.Unsubscribe(user.client));
        user.subscribed = false;
      }
      case 5 -> {
        writer.enqueue(new BroadcastWriter.Close(user.client, line));
        user.expect(line);
        user.closed = true;
        user.subscribed = false;
      }
      default -> {
        writer.enqueue(new BroadcastWriter.Broadcast(line));
        users.stream().filter(each -> each.subscribed).forEach(each -> each.expect(line));
      }
    }
  }

  @Test
  void everyUserReceivesItsLinesAndAllBroadcastsInTheOrderInWhichTheyWereEnqueued() {
    long first = TestSeed.get();
    for (long seed = first; seed < first + SEEDS; seed++) {
      var random = new Random(seed);
      var loop = new EmbeddedChannel();
      var writer = new BroadcastWriter(loop.eventLoop(), "");
      var users = new ArrayList<User>();
      for (int i = random.nextInt(1, 6); i > 0; i--) {
        users.add(new User(writer));
      }
      for (int i = 0; i < OUTPUTS; i++) {
        enqueueRandomOutput(random, writer, users, "line " + i);
        if (random.nextInt(10) == 0) {
          loop.runPendingTasks();
        }
      }
      loop.runPendingTasks();
      for (User user : users) {
        assertThat(user.received())
            .as("cusinart.test.seed=%d", seed)
            .isEqualTo(user.expected.toString());
      }
    }
  }
}
