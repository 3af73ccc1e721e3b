package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.LogPeer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.common.MetadataVersion;

/**
 * Apache Kafka with one partition. Each server is a broker and a controller, and forces each batch
 * to disk before it acknowledges it. The clients have their defaults, except for the size of a
 * batch, and no linger for single records.
 */
public final class KafkaPeer implements LogPeer {

  private static final String HOST = "127.0.0.1";
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final long TIMEOUT_SECONDS = 120;

  /** Creates the peer. */
  public KafkaPeer() {}

  @Override
  public void serve(int member, List<Integer> ports, Path directory) throws Exception {
    int members = ports.size() / 2;
    var settings = new Properties();
    settings.putAll(
        Map.of(
            "process.roles",
            "broker,controller",
            "node.id",
            Integer.toString(member),
            "controller.listener.names",
            "CONTROLLER",
            "log.dirs",
            directory.toString(),
            "log.flush.interval.messages",
            "1",
            "min.insync.replicas",
            Integer.toString(members / 2 + 1)));
    settings.setProperty(
        "listeners",
        "PLAINTEXT://%s:%s,CONTROLLER://%s:%s"
            .formatted(HOST, ports.get(member), HOST, ports.get(members + member)));
    settings.setProperty(
        "controller.quorum.voters",
        IntStream.range(0, members)
            .mapToObj(each -> each + "@" + HOST + ":" + ports.get(members + each))
            .collect(Collectors.joining(",")));
    new org.apache.kafka.metadata.storage.Formatter()
        .setNodeId(member)
        .setClusterId("Y3VzaW5hcnQtYmVuY2gtMQ")
        .addDirectory(directory.toString())
        .setMetadataLogDirectory(directory.toString())
        .setControllerListenerName("CONTROLLER")
        .setReleaseVersion(MetadataVersion.LATEST_PRODUCTION)
        .run();
    new KafkaRaftServer(KafkaConfig.fromProps(settings), Time.SYSTEM).startup();
  }

  @Override
  public Client open(List<Integer> clientPorts, String log) throws Exception {
    String server = HOST + ":" + clientPorts.getFirst();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", server))) {
      admin
          .createTopics(List.of(new NewTopic(log, 1, (short) clientPorts.size())))
          .all()
          .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
    return new Topic(server, log, newProducer(server, "linger.ms", 0));
  }

  private static KafkaProducer<byte[], byte[]> newProducer(String server, String key, int value) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", server, key, value),
        new ByteArraySerializer(),
        new ByteArraySerializer());
  }

  private record Topic(String server, String name, KafkaProducer<byte[], byte[]> single)
      implements Client {

    @Override
    public long produce(byte[] value, int batchBytes, long endNanos) {
      var acknowledged = new AtomicLong();
      try (var producer = newProducer(server, "batch.size", batchBytes)) {
        for (long i = 0; i % 100 != 0 || System.nanoTime() < endNanos; i++) {
          var _ =
              producer.send(
                  new ProducerRecord<>(name, value),
                  (_, failed) -> acknowledged.addAndGet(failed == null ? 1 : 0));
        }
      }
      return acknowledged.get();
    }

    @Override
    public void produceOne(byte[] value) throws Exception {
      single.send(new ProducerRecord<>(name, value)).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private KafkaConsumer<byte[], byte[]> newConsumer(long from) {
      var consumer =
          new KafkaConsumer<>(
              Map.<String, Object>of("bootstrap.servers", server),
              new ByteArrayDeserializer(),
              new ByteArrayDeserializer());
      var partition = new TopicPartition(name, 0);
      consumer.assign(List.of(partition));
      consumer.seek(partition, from);
      return consumer;
    }

    @Override
    public long consume(long count) {
      long bytes = 0;
      var consumer = newConsumer(0);
      for (long read = 0; read < count; ) {
        for (var record : consumer.poll(POLL)) {
          bytes += record.value().length;
          read++;
        }
      }
      Thread.ofPlatform().start(consumer::close); // Closing waits for a fetch, which is not timed.
      return bytes;
    }

    @Override
    public void tail(long from, Runnable onRecord) {
      Thread.ofPlatform()
          .daemon()
          .start(() -> {
            try (var consumer = newConsumer(from)) {
              while (!Thread.currentThread().isInterrupted()) {
                consumer.poll(POLL).forEach(_ -> onRecord.run());
              }
            }
          });
    }
  }
}
