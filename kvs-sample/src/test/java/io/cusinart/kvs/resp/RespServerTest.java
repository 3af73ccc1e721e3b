package io.cusinart.kvs.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.kvs.store.InProcessShards;
import io.cusinart.kvs.store.InProcessShards.Fault;
import io.cusinart.kvs.store.StoreBatch;
import io.cusinart.kvs.store.TestScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class RespServerTest {

  private static final int MAX_VALUE = 1 << 20;

  private final AtomicLong clock = new AtomicLong(1_000_000);
  private final InProcessShards shards = new InProcessShards(5, clock::get);
  private RespServer server = start(settings());

  static RespSettings settings() {
    return settings("", 1_000, Duration.ofMinutes(1));
  }

  private static RespSettings settings(String password, int connections, Duration stall) {
    return new RespSettings("127.0.0.1", 0, password, 1_024, MAX_VALUE, connections, stall);
  }

  private RespServer start(RespSettings settings) {
    return RespServer.start(
        TestScheduler.clientOf(shards, new StoreBatch.Limits(MAX_VALUE, 100 << 20)),
        settings,
        Optional.empty(),
        Map.of("node", "node-1"));
  }

  private void restart(RespSettings settings) {
    server.close();
    server = start(settings);
  }

  private RawClient connect() throws IOException {
    return new RawClient(server.address().getPort());
  }

  @AfterEach
  void close() {
    server.close();
    shards.close();
  }

  @Test
  void compareAndSetByValueFollowsRedis8() throws IOException {
    try (var client = connect()) {
      assertThat(client.call("SET", "k", "new", "IFEQ", "old")).isEqualTo("$-1|");
      assertThat(client.call("SET", "k", "one", "IFNE", "old")).isEqualTo("+OK|");
      assertThat(client.call("SET", "k", "two", "IFEQ", "one")).isEqualTo("+OK|");
      assertThat(client.call("SET", "k", "three", "IFNE", "two")).isEqualTo("$-1|");
      assertThat(client.call("DELEX", "k", "IFEQ", "one")).isEqualTo(":0|");
      assertThat(client.call("DELEX", "k", "IFEQ", "two")).isEqualTo(":1|");
      assertThat(client.call("SET", "k", "x")).isEqualTo("+OK|");
      assertThat(client.call("DELIFEQ", "k", "x")).isEqualTo(":1|");
      assertThat(client.call("DELEX", "k", "NOPE", "x")).isEqualTo("-ERR syntax error|");
    }
  }

  @Test
  void keyExpiresInTheTimeOfItsShard() throws IOException {
    try (var client = connect()) {
      client.call("SET", "k", "v", "PX", "500");
      clock.addAndGet(499);
      assertThat(client.call("PTTL", "k")).isEqualTo(":1|");

      clock.addAndGet(1);

      assertThat(client.call("GET", "k")).isEqualTo("$-1|");
      assertThat(client.call("DBSIZE")).isEqualTo(":0|");
    }
  }

  @Test
  void transactionOverSeveralShardsChangesNothing() throws IOException {
    try (var client = connect()) {
      client.call("MULTI");
      for (int i = 0; i < 20; i++) {
        client.call("SET", "key" + i, "v");
      }

      assertThat(client.call("EXEC")).startsWith("-CROSSSLOT ");
      assertThat(client.call("DBSIZE")).isEqualTo(":0|");

      client.call("MULTI");
      for (int i = 0; i < 20; i++) {
        client.call("SET", "{tag}key" + i, "v");
      }
      assertThat(client.call("EXEC")).startsWith("*20|+OK|");
      assertThat(client.call("DBSIZE")).isEqualTo(":20|");
    }
  }

  @Test
  void scanOverAllShardsReturnsEachKeyOnce() throws IOException {
    try (var client = connect()) {
      for (int i = 0; i < 500; i++) {
        client.call("SET", "key" + i, "v");
      }
      var found = new ArrayList<String>();
      String cursor = "0";
      do {
        String[] reply = client.call("SCAN", cursor, "COUNT", "7").split("\\|", -1);
        cursor = reply[2];
        for (int i = 5; i < reply.length - 1; i += 2) {
          found.add(reply[i]);
        }
      } while (!cursor.equals("0"));

      assertThat(found).hasSize(500).doesNotHaveDuplicates();
    }
  }

  @Test
  void pipelineOfManyRequestsNeedsFewCommandsAndIsAnsweredInOrder() throws IOException {
    try (var client = connect()) {
      var pipeline = new StringBuilder();
      for (int i = 0; i < 5_000; i++) {
        pipeline.append(RawClient.encode("INCR", "{c}n"));
      }
      client.send(pipeline.toString());

      for (int i = 1; i <= 5_000; i++) {
        assertThat(client.readReply()).isEqualTo(":" + i + "|");
      }
      assertThat(shards.commands()).isLessThan(1_000);
    }
  }

  @Test
  void errorsTellWhetherAChangeMayHaveBeenMade() throws IOException {
    try (var client = connect()) {
      shards.setFault(Fault.UNAVAILABLE);
      assertThat(client.call("SET", "k", "v")).startsWith("-CLUSTERDOWN nothing was changed");
      assertThat(client.call("KEYS", "*")).startsWith("-CLUSTERDOWN ");

      shards.setFault(Fault.REPLIES_LOST);
      assertThat(client.call("INCR", "k")).startsWith("-INDETERMINATE ");
      assertThat(client.call("GET", "k")).startsWith("-CLUSTERDOWN ");

      shards.setFault(Fault.NONE);
      assertThat(client.call("GET", "k")).isEqualTo("$1|1|");
    }
  }

  @Test
  void keysAndValuesAboveTheLimitAreRefusedAndTheConnectionGoesOn() throws IOException {
    try (var client = connect()) {
      assertThat(client.call("SET", "k", "x".repeat(MAX_VALUE + 1)))
          .isEqualTo(
              "-ERR argument of 1048577 bytes exceeds the limit of 1048576 (cusinart.kvs.max-value)|");
      assertThat(client.call("SET", "k".repeat(1_025), "v")).startsWith("-ERR key of 1025 bytes");
      assertThat(client.call("SET", "k", "x".repeat(MAX_VALUE))).isEqualTo("+OK|");
      assertThat(client.call("APPEND", "k", "x")).startsWith("-ERR value exceeds the limit");
      assertThat(client.call("STRLEN", "k")).isEqualTo(":1048576|");
    }
  }

  @Test
  void announcedValueTakesNoMemoryUntilItArrives() throws IOException {
    var clients = new ArrayList<RawClient>();
    for (int i = 0; i < 50; i++) {
      RawClient client = connect();
      client.send("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$536870912\r\nabc");
      assertThat(client.readReply()).startsWith("-ERR argument of 536870912 bytes exceeds");
      clients.add(client);
    }

    try (var client = connect()) {
      assertThat(client.call("SET", "other", "v")).isEqualTo("+OK|");
    }
    for (RawClient each : clients) {
      each.close();
    }
  }

  @Test
  void unfinishedRequestsOfAllClientsTogetherAreLimited() throws IOException {
    var clients = new ArrayList<RawClient>();
    String unfinished = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1048576\r\n" + "x".repeat(1_000_000);
    long needed = Runtime.getRuntime().maxMemory() / 4 / unfinished.length() + 1;
    for (long i = 0; i < needed; i++) {
      RawClient client = connect();
      clients.add(client);
      try {
        client.send(unfinished);
      } catch (IOException _) {
        break; // The server has closed the connection.
      }
    }

    Awaitility.await("a client is disconnected")
        .atMost(Duration.ofSeconds(30))
        .until(() -> server.connections() < clients.size());
    try (var client = connect()) {
      assertThat(client.call("SET", "other", "v")).isEqualTo("+OK|");
    }
    for (RawClient each : clients) {
      each.close();
    }
  }

  @Test
  void clientThatStopsWithinARequestIsDisconnectedButAnIdleOneIsNot() throws IOException {
    restart(settings("", 100, Duration.ofSeconds(1)));
    try (var idle = connect();
        var stalled = connect()) {
      assertThat(idle.call("PING")).isEqualTo("+PONG|");
      stalled.send("*2\r\n$3\r\nGET\r\n$1");

      assertThat(stalled.isAtEnd()).isTrue();
      assertThat(idle.call("PING")).isEqualTo("+PONG|");
    }
  }

  @Test
  void clientThatDoesNotReadIsDisconnectedAndHoldsUpNobody() throws IOException {
    restart(settings("", 100, Duration.ofSeconds(2)));
    try (var client = connect();
        var deaf = connect()) {
      client.call("SET", "k", "x".repeat(MAX_VALUE));
      deaf.send(RawClient.encode("GET", "k").repeat(500));

      assertThat(client.call("GET", "none")).isEqualTo("$-1|");
      Awaitility.await("the deaf client is disconnected")
          .atMost(Duration.ofSeconds(30))
          .until(() -> server.connections() == 1);
    }
  }

  @Test
  void connectionAboveTheLimitIsRefusedWithAReason() throws IOException {
    restart(settings("", 2, Duration.ofMinutes(1)));
    try (var one = connect();
        var two = connect();
        var three = connect()) {
      assertThat(one.call("PING") + two.call("PING")).isEqualTo("+PONG|+PONG|");
      assertThat(three.readReply()).isEqualTo("-ERR max number of clients reached|");
      assertThat(three.isAtEnd()).isTrue();
    }
  }

  @Test
  void clientMustSendThePasswordFirst() throws IOException {
    restart(settings("secret", 100, Duration.ofMinutes(1)));
    try (var client = connect()) {
      assertThat(client.call("GET", "k")).isEqualTo("-NOAUTH Authentication required.|");
      assertThat(client.call("HELLO", "3")).startsWith("-NOAUTH ");
      assertThat(client.call("AUTH", "wrong")).startsWith("-WRONGPASS ");
      assertThat(client.call("AUTH", "other", "secret")).startsWith("-WRONGPASS ");
      assertThat(client.call("HELLO", "3", "AUTH", "default", "secret")).startsWith("%7|");
      assertThat(client.call("GET", "k")).isEqualTo("_|");
      assertThat(client.call("RESET")).isEqualTo("+RESET|");
      assertThat(client.call("GET", "k")).startsWith("-NOAUTH ");
    }
    try (var client = connect()) {
      client.send("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$20000\r\n");
      assertThat(client.readReply()).isEqualTo("-ERR Protocol error: unauthenticated bulk length|");
    }
  }

  @Test
  void clientThatEndsItsOutputStillGetsItsReplies() throws IOException {
    try (var client = connect()) {
      client.send("SET a b\r\nGET a\r\n");
      client.endOutput();

      assertThat(client.readReply() + client.readReply()).isEqualTo("+OK|$1|b|");
      assertThat(client.isAtEnd()).isTrue();
    }
  }

  @Test
  void infoHasTheLinesThatToolsRead() throws IOException {
    try (var client = connect()) {
      client.call("SET", "k", "v", "EX", "9");

      assertThat(client.call("INFO"))
          .contains("redis_version:", "redis_mode:standalone|", "role:master|", "loading:0|")
          .contains("tcp_port:" + server.address().getPort(), "connected_clients:1|")
          .contains("db0:keys=1,expires=1,avg_ttl=0|", "# Cusinart|node:node-1|");
    }
  }

  @Test
  void infoIsAnsweredWithoutALeader() throws IOException {
    shards.setFault(Fault.UNAVAILABLE);
    try (var client = connect()) {
      assertThat(client.call("INFO")).contains("loading:0").doesNotContain("db0:");
    }
  }

  @Test
  void keyAboveTheLimitIsRefusedInATransactionToo() throws IOException {
    try (var client = connect()) {
      assertThat(client.call("WATCH", "k".repeat(1_025))).startsWith("-ERR key of 1025 bytes");
      client.call("MULTI");
      client.call("SET", "k".repeat(1_025), "v");
      assertThat(client.call("EXEC")).startsWith("-EXECABORT").contains("key of 1025 bytes");
      assertThat(client.call("DBSIZE")).isEqualTo(":0|");
    }
  }

  @Test
  void replyAboveTheMemoryLimitIsRefusedAndTheConnectionGoesOn() throws IOException {
    try (var client = connect()) {
      client.call("SET", "k", "x".repeat(MAX_VALUE));
      assertThat(client.call(("MGET" + " k".repeat(100)).split(" ", -1)))
          .startsWith("-ERR the replies exceed");
      assertThat(client.call("MGET", "k", "k")).hasSizeGreaterThan(2 * MAX_VALUE);
    }
  }

  @Test
  void pipelineMayBeSentWholeBeforeAnyReplyIsRead() throws IOException {
    String text = "x".repeat(10_000);
    try (var client = connect()) {
      client.send(RawClient.encode("ECHO", text).repeat(2_500));
      for (int i = 0; i < 2_500; i++) {
        assertThat(client.readReply()).isEqualTo("$10000|" + text + "|");
      }
    }
  }

  @Test
  void httpRequestEndsTheConnection() throws IOException {
    try (var client = connect()) {
      client.send("POST / HTTP/1.1\r\n\r\nPING\r\n");
      assertThat(client.readReply()).contains("not for HTTP");
      assertThat(client.isAtEnd()).isTrue();
    }
  }

  @Test
  void lineWithoutAnEndGetsAnErrorAtItsLimit() throws IOException {
    try (var client = connect()) {
      client.send("x".repeat(64 * 1_024 + 1));
      assertThat(client.readReply()).isEqualTo("-ERR Protocol error: too big inline request|");
    }
  }

  @Test
  void transactionThatDoesNotFitIntoMemoryChangesNothing() throws IOException {
    server.close();
    var small = TestScheduler.clientOf(shards, new StoreBatch.Limits(MAX_VALUE, 1_000));
    server = RespServer.start(small, settings(), Optional.empty(), Map.of());
    String large = "x".repeat(900);
    try (var client = connect()) {
      client.call("SET", "{u}old", "kept");
      client.call("MULTI");
      client.call("DEL", "{u}old");
      client.call("SET", "{u}new", large);

      assertThat(client.call("EXEC")).startsWith("-OOM");
      assertThat(client.call("MSETNX", "{u}a", "1", "{u}b", large)).startsWith("-OOM");
      assertThat(client.call("KEYS", "*")).isEqualTo("*1|$6|{u}old|");
      assertThat(client.call("SET", "{u}new", large))
          .contains("in shard 3", "share of 1000 bytes (1/5 of cusinart.kvs.max-memory)");
      assertThat(client.call("INFO", "memory"))
          .contains("|used_memory:160|", "|maxmemory:5000|", "|fullest_shard:3|");
      assertThat(client.call("MSET", "{u}a", "1", "{u}b", large))
          .endsWith("some of the keys were set|");
    }
  }

  @Test
  void emptyPatternMatchesOnlyTheEmptyKey() throws IOException {
    try (var client = connect()) {
      client.call("MSET", "", "1", "other", "2");

      assertThat(client.call("KEYS", "")).isEqualTo("*1|$0||");
      assertThat(client.call("SCAN", "0", "MATCH", "", "COUNT", "1000")).doesNotContain("other");
      assertThat(client.call("KEYS", "*")).startsWith("*2|");
    }
  }

  private static String transaction(RawClient client, String... requests) throws IOException {
    client.call("MULTI");
    for (String each : requests) {
      client.call(each.split(" ", -1));
    }
    return client.call("EXEC");
  }

  @Test
  void unsupportedRequestDiscardsTheWholeTransaction() throws IOException {
    try (var client = connect()) {
      for (String each :
          List.of(
              "SCAN 0",
              "KEYS *",
              "RANDOMKEY",
              "INFO",
              "SELECT 1",
              "COPY a {a}b DB 1",
              "CONFIG SET timeout 1",
              "CLIENT UNPAUSE",
              "RENAME a {a}" + "k".repeat(1_025))) {
        assertThat(transaction(client, "SET a 1", each)).as(each).startsWith("-EXECABORT");
      }
      assertThat(client.call("DBSIZE")).isEqualTo(":0|");
    }
  }

  @Test
  void wrongArgumentsOfATransactionCommandDiscardTheTransaction() throws IOException {
    try (var client = connect()) {
      for (String each : List.of("DISCARD x", "MULTI x", "WATCH", "RESET x")) {
        assertThat(transaction(client, "SET a 1", each)).as(each).startsWith("-EXECABORT");
      }
      client.call("MULTI");
      client.call("SET", "a", "1");

      assertThat(client.call("EXEC", "x")).startsWith("-EXECABORT").contains("of: wrong number");
      assertThat(client.call("EXEC")).startsWith("-ERR EXEC without MULTI");
      assertThat(client.call("DBSIZE")).isEqualTo(":0|");
    }
  }

  @Test
  void transactionThatExceedsALimitMidwayChangesNothing() throws IOException {
    try (var client = connect()) {
      client.call("SET", "a", "x".repeat(MAX_VALUE));
      String[] copies =
          IntStream.range(0, 100).mapToObj(i -> "COPY a {a}" + i).toArray(String[]::new);
      String manyReads = "MGET" + " {a}b".repeat(9);

      assertThat(transaction(client, "RENAME a {a}b", "APPEND {a}b x"))
          .startsWith("-ERR value exceeds");
      assertThat(transaction(client, "RENAME a {a}b", manyReads)).startsWith("-ERR the reply");
      assertThat(transaction(client, copies)).startsWith("-OOM");
      assertThat(client.call("KEYS", "*")).isEqualTo("*1|$1|a|");
    }
  }

  @Test
  void renameAndCopyAcrossShardsAreRefused() throws IOException {
    try (var client = connect()) {
      client.call("SET", "a", "1");
      for (String each : List.of("RENAME", "RENAMENX", "COPY")) {
        assertThat(client.call(each, "a", "b")).startsWith("-CROSSSLOT");
        assertThat(transaction(client, "DEL a", each + " a b")).startsWith("-CROSSSLOT");
      }
      assertThat(client.call("KEYS", "*")).isEqualTo("*1|$1|a|");
    }
  }
}
