package io.cusinart.files;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.files.internal.repair.StoreStatus;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Nodes of the file store in this JVM, each with a data directory. Not thread-safe. */
final class FilesCluster implements AutoCloseable {

  static final String ACCESS_KEY = "test-key";
  static final String SECRET_KEY = "test-secret";
  static final StaticCredentialsProvider CREDENTIALS =
      StaticCredentialsProvider.create(AwsBasicCredentials.create(ACCESS_KEY, SECRET_KEY));

  private final Path directory;
  private final FilesSettings settings;
  private final Map<String, Cusinart> nodes = new LinkedHashMap<>();

  /** Creates a cluster without nodes, whose settings below {@code cusinart.files} are given. */
  FilesCluster(Path directory, String settings) {
    this.directory = directory;
    String all =
        "cusinart.files { port = 0, access-key = %s, secret-key = %s, %s }"
            .formatted(ACCESS_KEY, SECRET_KEY, settings);
    this.settings =
        FilesSettings.from(
            ConfigFactory.parseString(all).withFallback(ReferenceConf.load("cusinart")));
  }

  /** Starts nodes, and waits until all know each other's reports. */
  FilesCluster start(String... names) {
    for (String name : names) {
      PluginOptions plugins = PluginOptions.DEFAULT.withPlugin(new FilesPlugin(settings));
      NodeSettings own = settingsOf(name).withData(data(name).toString());
      nodes.put(name, Cusinart.start(own, Extensions.NONE.withPlugins(plugins)));
    }
    for (String name : nodes.keySet()) {
      await(() ->
          assertThat(status(name).nodes())
              .filteredOn(each -> each.state().equals("up"))
              .hasSize(nodes.size()));
    }
    return this;
  }

  private NodeSettings settingsOf(String name) {
    List<String> seeds = nodes.values().stream().map(each -> each.self().address()).toList();
    return NodeSettings.defaults().withName(name).withPort(0).withSeeds(seeds);
  }

  Cusinart startClient() {
    return startClient("client");
  }

  Cusinart startClient(String name) {
    return Cusinart.connect(settingsOf(name));
  }

  void stop(String name) {
    requireNonNull(nodes.remove(name)).close();
  }

  /** Drains a node as an operator does, and waits until it has left. */
  void drain(String name) {
    await(() -> {
      if (!node(name).closed()) {
        try (var operator = operator(name)) {
          var _ = operator.drain(false, false, "test");
        }
      }
      assertThat(node(name).drained()).isTrue();
    });
    stop(name);
  }

  Cusinart node(String name) {
    return requireNonNull(nodes.get(name), name);
  }

  Path data(String name) {
    return directory.resolve(name);
  }

  ObjectStore store(String name) {
    return ObjectStores.open(node(name));
  }

  URI endpoint(String name) {
    int port = requireNonNull(node(name).serviceAddresses().get("files")).getPort();
    return URI.create("http://127.0.0.1:" + port);
  }

  /** Creates a client with static keys that does not repeat requests. */
  S3Client s3(String name) {
    return S3Client.builder()
        .endpointOverride(endpoint(name))
        .region(Region.EU_WEST_1)
        .credentialsProvider(CREDENTIALS)
        .forcePathStyle(true)
        .overrideConfiguration(each -> each.retryStrategy(AwsRetryStrategy.doNotRetry()))
        .build();
  }

  private OperatorClient operator(String name) {
    return OperatorClient.of(node(name).self().address(), NodeSettings.defaults());
  }

  StoreStatus status(String name) throws IOException {
    try (var operator = operator(name)) {
      String json = operator.query("files", "status", "{}", Duration.ofSeconds(30));
      return new ObjectMapper().readValue(json, StoreStatus.class);
    }
  }

  /** Returns the number of voters of each shard that this node leads or follows. */
  List<Integer> votersOf(String name) throws IOException {
    try (var operator = operator(name)) {
      String json = operator.query("shards", "list", "{}", Duration.ofSeconds(30));
      return new ObjectMapper()
          .readTree(json).findValues("replicas").stream()
              .map(each ->
                  (int)
                      each.findValuesAsText("state").stream()
                          .filter(Set.of("leader", "follower")::contains)
                          .count())
              .toList();
    }
  }

  /** Returns the files of a node's chunks, in the order in which they were allocated. */
  List<Path> chunks(String name) {
    return entriesOf(data(name).resolve("parts/files/chunks"))
        .flatMap(FilesCluster::entriesOf)
        .sorted(Comparator.comparing(Path::getFileName))
        .toList();
  }

  /** Unlike a walk, this does not fail if the node deletes a file meanwhile. */
  private static Stream<Path> entriesOf(Path folder) {
    return Stream.ofNullable(folder.toFile().list()).flatMap(Stream::of).map(folder::resolve);
  }

  static byte[] randomBytes(int length) {
    var bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  static void assertError(int status, String code, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            S3Exception.class,
            error ->
                assertThat(error.statusCode() + " " + error.awsErrorDetails().errorCode())
                    .isEqualTo(status + " " + code));
  }

  static void assertContent(ObjectStore store, String bucket, String key, byte[] expected)
      throws IOException {
    try (InputStream content = store.open(bucket, key)) {
      assertThat(Arrays.mismatch(content.readAllBytes(), expected))
          .as("first difference in %s", key)
          .isEqualTo(-1);
    }
  }

  static void await(ThrowingRunnable assertions) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .pollDelay(Duration.ZERO)
        .dontCatchUncaughtExceptions()
        .ignoreExceptions()
        .untilAsserted(assertions);
  }

  @Override
  public void close() {
    List.copyOf(nodes.values()).reversed().forEach(Cusinart::close);
  }
}
