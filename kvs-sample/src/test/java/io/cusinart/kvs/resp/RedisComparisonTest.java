package io.cusinart.kvs.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.core.TestSeed;
import io.cusinart.kvs.store.InProcessShards;
import io.cusinart.kvs.store.StoreBatch;
import io.cusinart.kvs.store.TestScheduler;
import io.cusinart.process.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends the same requests to a real redis-server and to this store, and compares the bytes of the
 * replies.
 */
@Tag("cluster")
final class RedisComparisonTest {

  private static final Path REDIS = Path.of("/usr/bin/redis-server");

  private static Process redis;
  private static int redisPort;
  private static InProcessShards shards;
  private static RespServer ours;

  @BeforeAll
  static void startServers(@TempDir Path directory) throws IOException {
    assumeTrue(Files.exists(REDIS), "needs Debian's package redis-server");
    redisPort = FreePorts.pick(1).getFirst();
    redis =
        new ProcessBuilder(
                REDIS.toString(), "--port", "" + redisPort, "--bind", "127.0.0.1", "--save", "")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    shards = new InProcessShards(5);
    ours =
        RespServer.start(
            TestScheduler.clientOf(shards, StoreBatch.Limits.NONE),
            RespServerTest.settings(),
            Optional.empty(),
            Map.of());
    Awaitility.await("redis-server accepts connections")
        .atMost(Duration.ofSeconds(20))
        .ignoreExceptions()
        .until(() -> {
          try (var client = new RawClient(redisPort)) {
            return client.call("PING").equals("+PONG|");
          }
        });
  }

  @AfterAll
  static void stopServers() throws InterruptedException {
    if (redis != null) {
      ours.close();
      shards.close();
      redis.destroyForcibly();
      assertThat(redis.waitFor(10, TimeUnit.SECONDS)).isTrue();
    }
  }

  @BeforeEach
  void removeAllKeys() throws IOException {
    assertThat(calls("FLUSHALL")).isEqualTo("+OK|");
  }

  /** Sends a request to both, and returns the reply if it is the same. */
  private static String calls(String request) throws IOException {
    try (var theirs = new RawClient(redisPort);
        var mine = new RawClient(ours.address().getPort())) {
      return calls(theirs, mine, request);
    }
  }

  private static String calls(RawClient theirs, RawClient mine, String request) throws IOException {
    String[] parts = request.split(" ", -1);
    String expected = theirs.call(parts);
    assertThat(mine.call(parts)).as(request).isEqualTo(expected);
    return expected;
  }

  static Stream<String> conversations() throws IOException {
    try (InputStream file =
        RedisComparisonTest.class.getResourceAsStream("/redis-conversations.txt")) {
      byte[] text = Objects.requireNonNull(file, "redis-conversations.txt").readAllBytes();
      return new String(text, StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#"));
    }
  }

  @ParameterizedTest
  @MethodSource("conversations")
  void repliesAreThoseOfRedis(String conversation) throws IOException {
    try (var theirs = new RawClient(redisPort);
        var mine = new RawClient(ours.address().getPort())) {
      for (String request : conversation.split(";", -1)) {
        if (request.startsWith("HELLO 3") || request.startsWith("HELLO 2")) {
          String[] parts = request.split(" ");
          assertThat(mine.call(parts).replaceAll("id\\|:\\d+", "id"))
              .as(request)
              .isEqualTo(theirs.call(parts).replaceAll("id\\|:\\d+", "id"));
        } else {
          calls(theirs, mine, request);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PING\r\n",
        "\r\n\r\nPING\r\n",
        "  PING  \n",
        "SET a 'b c'\r\nGET a\r\n",
        "SET a \"\\x41\\n\\\"\"\r\nGET a\r\n",
        "SET a ''\r\nGET a\r\n",
        "GET 'unb\r\n",
        "GET \"a\"b\r\n",
        "*1\r\n$600000000\r\n",
        "*1\r\n$-5\r\n",
        "*1\r\n$x\r\n",
        "*1\r\n:5\r\n",
        "*x\r\n",
        "*3000000000\r\n",
        "*0\r\n*-1\r\nPING\r\n",
        "QUIT\r\nPING\r\n",
        "*1\r\n$4\r\nPING\r\n*1\r\n$4\r\nPING\r\n"
      })
  void rawInputIsAnsweredAsByRedis(String input) throws IOException {
    assertThat(replies(ours.address().getPort(), input))
        .as(input)
        .isEqualTo(replies(redisPort, input));
  }

  /** Returns all replies until the server closes the connection, which a last QUIT makes it do. */
  private static String replies(int port, String input) throws IOException {
    try (var client = new RawClient(port)) {
      client.send(input + "QUIT\r\n");
      var replies = new StringBuilder();
      while (true) {
        try {
          replies.append(client.readReply());
        } catch (IOException _) {
          return replies.toString();
        }
      }
    }
  }

  private static String randomRequest(Random random) {
    String key = "k" + random.nextInt(6);
    String value = random.nextBoolean() ? "" + random.nextInt(50) : "text" + random.nextInt(5);
    String[] requests = {
      "SET " + key + " " + value,
      "GET " + key,
      "DEL " + key,
      "INCR " + key,
      "APPEND " + key + " 1",
      "SETNX " + key + " " + value,
      "GETSET " + key + " " + value,
      "STRLEN " + key,
      "EXISTS " + key,
      "INCRBYFLOAT " + key + " 1.25",
      "SET " + key + " " + value + " EX 1000",
      "TTL " + key,
      "PERSIST " + key,
      "MSET " + key + " 1 k1 2",
      "MGET k0 k1 k2 k3 k4 k5",
      "GETDEL " + key,
      "DECRBY " + key + " 7",
      "GETRANGE " + key + " 1 3",
      "DBSIZE",
      "EXPIRE " + key + " 500 GT",
      "SET " + key + " " + value + " XX GET",
      "TYPE " + key,
      "EXPIRE " + key + " 900 LT"
    };
    return requests[random.nextInt(requests.length)];
  }

  @Test
  void randomRequestsGetTheRepliesOfRedis() throws IOException {
    long seed = TestSeed.get();
    var random = new Random(seed);
    try (var theirs = new RawClient(redisPort);
        var mine = new RawClient(ours.address().getPort())) {
      for (int i = 0; i < 400; i++) {
        String[] requests = new String[1 + random.nextInt(10)];
        Arrays.setAll(requests, _ -> randomRequest(random));
        var pipeline = new StringBuilder();
        for (String each : requests) {
          pipeline.append(RawClient.encode(each.split(" ")));
        }
        theirs.send(pipeline.toString());
        mine.send(pipeline.toString());
        for (String each : requests) {
          assertThat(mine.readReply())
              .as("%s with cusinart.test.seed=%d", each, seed)
              .isEqualTo(theirs.readReply());
        }
      }
    }
  }

  private static String randomRequestInOneShard(Random random) {
    String key = "{t}" + random.nextInt(3);
    String other = "{t}" + random.nextInt(3);
    long instant = 99_999_999_999_000L + random.nextInt(3);
    String[] requests = {
      "SET " + key + " x PXAT " + instant,
      "INCR " + key,
      "DEL " + key,
      "PERSIST " + key,
      "PEXPIRETIME " + key,
      "PEXPIREAT " + key + " " + instant + List.of("", " GT", " LT", " NX").get(random.nextInt(4)),
      "RENAME " + key + " " + other,
      "RENAMENX " + key + " " + other,
      "COPY " + key + " " + other,
      "COPY " + key + " " + other + " REPLACE",
      "MSETNX " + key + " 1 " + other + " 2"
    };
    return requests[random.nextInt(requests.length)];
  }

  @Test
  void randomWatchedTransactionsGetTheRepliesOfRedis() throws IOException {
    var random = new Random(TestSeed.get());
    try (var theirs = new RawClient(redisPort);
        var mine = new RawClient(ours.address().getPort())) {
      for (int i = 0; i < 400; i++) {
        calls(theirs, mine, "WATCH {t}0 {t}1");
        calls(theirs, mine, randomRequestInOneShard(random));
        calls(theirs, mine, "MULTI");
        for (int left = random.nextInt(5); left > 0; left--) {
          calls(theirs, mine, randomRequestInOneShard(random));
        }
        calls(theirs, mine, "MGET {t}0 {t}1 {t}2");
        calls(theirs, mine, "EXEC");
      }
    }
  }
}
