package io.cusinart.kvs.resp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.Fuzz;
import io.cusinart.http.internal.ClientPort;
import io.cusinart.http.internal.ExchangeState;
import io.cusinart.kvs.store.BatchCodec;
import io.cusinart.kvs.store.BatchReply;
import io.cusinart.kvs.store.InProcessShards;
import io.cusinart.kvs.store.StoreBatch;
import io.cusinart.kvs.store.StoreStateMachine;
import io.cusinart.kvs.store.TestScheduler;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Gives malformed requests of Redis clients to the decoder, and what it decodes to the commands.
 */
final class RespFuzzTest {

  private static final int MAX_VALUE_BYTES = 1_024;
  private static final long NOW_MILLIS = 1_000_000;

  private record Figures(
      int port,
      long uptimeSeconds,
      int connections,
      long acceptedConnections,
      long commands,
      Map<String, String> details)
      implements ServerFigures {}

  private final RequestMemory memory =
      new RequestMemory(
          ClientPort.standalone()
              .admit(new EmbeddedChannel(), 1, ExchangeState.BUSY)
              .orElseThrow());
  private final InProcessShards shards = new InProcessShards(1, () -> NOW_MILLIS);
  private final CommandContext context =
      new CommandContext(
          TestScheduler.clientOf(shards, new StoreBatch.Limits(MAX_VALUE_BYTES, 1 << 20)),
          RespServerTest.settings(),
          () -> NOW_MILLIS,
          new Figures(1, 1, 1, 1, 1, Map.of()));

  @AfterEach
  void close() {
    shards.close();
  }

  /** Returns each conversation as inline commands and as arrays. */
  private static Stream<byte[]> conversations() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/redis-conversations.txt")).stream()
        .filter(line -> !line.startsWith("#"))
        .flatMap(line ->
            Stream.of(
                line.replace(";", "\r\n") + "\r\n",
                Arrays.stream(line.split(";", -1)).map(RespFuzzTest::asArray).collect(joining())))
        .map(text -> text.getBytes(UTF_8));
  }

  private static String asArray(String command) {
    String[] words = command.split(" ", -1);
    return Arrays.stream(words)
        .map(word -> "$" + word.getBytes(UTF_8).length + "\r\n" + word + "\r\n")
        .collect(joining("", "*" + words.length + "\r\n", ""));
  }

  private List<RespRequest> decode(byte[] input, int cut) {
    var channel =
        new EmbeddedChannel(new RespDecoder(MAX_VALUE_BYTES, 4 * MAX_VALUE_BYTES, memory));
    channel.writeInbound(Unpooled.wrappedBuffer(input, 0, cut));
    channel.writeInbound(Unpooled.wrappedBuffer(input, cut, input.length - cut));
    var requests = new ArrayList<RespRequest>();
    for (RespRequest each; (each = channel.readInbound()) != null; ) {
      requests.add(each);
    }
    channel.finishAndReleaseAll();
    return requests;
  }

  /** Carries out a request as a transaction, which needs no connection. */
  private void execute(RespRequest request, RespSession session, StoreStateMachine store) {
    var plan = new TransactionPlan(context, session);
    plan.add(request);
    byte[] command = store.prepare(BatchCodec.encode(plan.toStep(List.of()).batch));
    BatchReply reply = BatchCodec.decodeReply(store.apply(command, NOW_MILLIS));
    if (reply.status() == BatchReply.Status.DONE) {
      RespReply.write(plan.toReply(reply), session.version, Unpooled.buffer());
    }
  }

  @Test
  void anyBytesAreRequestsWhereverTheyAreCutAndEachGetsAReply()
      throws IOException, InterruptedException {
    Fuzz.of(
            "redis requests",
            conversations(),
            CommandException.class,
            input -> {
              List<RespRequest> requests = decode(input, input.length / 2);
              assertThat(requests).isEqualTo(decode(input, 0));
              var session = new RespSession(1, "client", true, memory);
              var store = new StoreStateMachine(() -> NOW_MILLIS);
              requests.stream()
                  .filter(each -> each.problem() == null)
                  .limit(20)
                  .forEach(each -> execute(each, session, store));
            })
        .repeatably(1_000);
  }

  @Test
  void secondConditionOfSetDoesNotReplaceTheFirst() {
    RespRequest request = decode("SET k v IFEQ a IFEQ b\r\n".getBytes(UTF_8), 0).getFirst();

    assertThatThrownBy(() -> SetOptions.read(request, NOW_MILLIS)).hasMessage("ERR syntax error");
  }
}
