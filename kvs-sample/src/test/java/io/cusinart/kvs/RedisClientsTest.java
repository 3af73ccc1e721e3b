package io.cusinart.kvs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.lettuce.core.RedisClient;
import io.lettuce.core.SetArgs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.SetParams;

/** Client libraries and tools of Redis, with their default settings, against a real store. */
@Tag("cluster")
@Timeout(180)
final class RedisClientsTest {
  private static LocalCluster cluster;
  private static KvsServer server;
  private static int port;

  @BeforeAll
  static void startStore() {
    cluster = Cusinart.local(1);
    server =
        KvsServer.start(cluster.nodes().getFirst().services(), KvsSettings.defaults().withPort(0));
    port = server.address().getPort();
  }

  @AfterAll
  static void stopStore() {
    cluster.close();
  }

  @BeforeEach
  void emptyTheStore() {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptions()
        .untilAsserted(() -> server.client().asMap().clear());
  }

  private static void requirePackage(String name, String file) {
    if (!Files.exists(Path.of(file))) {
      System.out.println("skipped: needs Debian's package " + name);
      Assumptions.abort("needs Debian's package " + name);
    }
  }

  private static String run(String... command) throws IOException, InterruptedException {
    var words = new ArrayList<>(List.of("timeout", "120"));
    words.addAll(List.of(command));
    var builder = new ProcessBuilder(words).redirectErrorStream(true);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  @Test
  void jedisTakesLocksAndSendsPipelines() {
    try (var jedis = new Jedis("127.0.0.1", port)) {
      assertThat(jedis.set("lock", "ada", SetParams.setParams().nx().ex(600))).isEqualTo("OK");
      assertThat(jedis.set("lock", "bob", SetParams.setParams().nx().ex(600))).isNull();
      try (var pipeline = jedis.pipelined()) {
        IntStream.range(0, 5_000).forEach(i -> pipeline.incr("n" + i % 50));
      }
      assertThat(jedis.mget("n0", "none", "n49")).containsExactly("100", null, "100");
      assertThat(jedis.keys("n*")).hasSize(50);
    }
  }

  @Test
  void jedisTransactionIsDiscardedWhenAWatchedKeyChanges() {
    try (var jedis = new Jedis("127.0.0.1", port)) {
      jedis.watch("stock");
      server.client().asMap().put("stock", "7");
      try (var transaction = jedis.multi()) {
        transaction.decr("stock");
        assertThat(transaction.exec()).isNull();
      }
      assertThat(jedis.get("stock")).isEqualTo("7");
    }
  }

  @Test
  void lettuceRunsTransactionsAndScans() {
    try (var client = RedisClient.create("redis://127.0.0.1:" + port);
        var connection = client.connect()) {
      var redis = connection.sync();
      redis.multi();
      redis.set("{7}:name", "Zoë", SetArgs.Builder.ex(600));
      redis.incr("{7}:visits");
      assertThat(redis.exec().stream()).containsExactly("OK", 1L);
      assertThat(redis.get("{7}:name")).isEqualTo("Zoë");
      assertThat(redis.get("none")).isNull();
      assertThat(redis.ttl("{7}:name")).isBetween(1L, 600L);
      assertThat(redis.scan().getKeys()).containsExactlyInAnyOrder("{7}:name", "{7}:visits");
    }
  }

  @Test
  void redisPyRunsBothKindsOfPipeline() throws Exception {
    requirePackage("python3", "/usr/bin/python3");
    requirePackage("python3-redis", "/usr/lib/python3/dist-packages/redis");
    String program =
        """
        import redis, sys
        r = redis.Redis('127.0.0.1', int(sys.argv[1]))
        print(r.pipeline().set('{7}:a', bytes([255]), ex=600).incr('{7}:b').get('{7}:a').execute())
        print(r.pipeline(transaction=False).set('x', 1).set('y', 2).incrbyfloat('x', 0.5).execute())
        print(len(list(r.scan_iter())), r.info()['db0']['expires'])
        """;
    assertThat(run("/usr/bin/python3", "-c", program, "" + port).lines())
        .containsExactly("[True, 1, b'\\xff']", "[True, True, 1.5]", "4 1");
  }

  @Test
  void nodeRedisRunsTransactionsAndScans() throws Exception {
    Assumptions.assumeTrue(
        Files.exists(Path.of(System.getenv().getOrDefault("NODE_PATH", "node_modules"), "redis")),
        "needs the packages of src/test/node in NODE_PATH, as .ci/run installs them");
    String program =
        """
        const client = require('redis').createClient({url: process.argv[1]});
        client.connect().then(async () => {
          const replies = await client.multi().set('{7}:a', 'x', {EX: 600}).incr('{7}:b').exec();
          await Promise.all([...Array(500).keys()].map(i => client.set('k' + i, 'v' + i)));
          let keys = 0;
          for await (const found of client.scanIterator({MATCH: 'k*'})) keys += [found].flat().length;
          console.log(JSON.stringify([replies, await client.mGet(['k7', 'none']), keys]));
          await client.quit();
        });
        """;
    assertThat(run("node", "-e", program, "redis://127.0.0.1:" + port))
        .contains("[[\"OK\",1],[\"v7\",null],500]");
  }

  @Test
  void redisBenchmarkAndRedisCliRunWithoutWarnings() throws Exception {
    requirePackage("redis-tools", "/usr/bin/redis-benchmark");
    assertThat(
            run(
                "redis-benchmark",
                "-p",
                "" + port,
                "-n",
                "1000",
                "-t",
                "ping,set,get,incr,mset",
                "--csv"))
        .contains("PING_INLINE", "MSET")
        .doesNotContain("WARNING", "ERR");
    assertThat(run("redis-cli", "-p", "" + port, "-3", "get", "counter:__rand_int__"))
        .isEqualTo("1000\n");
    assertThat(run("redis-cli", "-p", "" + port, "--scan")).hasLineCount(2);
    assertThat(run("redis-cli", "-p", "" + port, "--bigkeys")).contains("2 strings with 7 bytes");
  }
}
