package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.BulkLoop;
import io.cusinart.benchmarks.harness.CompletionCallback;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.harness.Peer;
import io.cusinart.benchmarks.harness.PeerDriver;
import io.cusinart.benchmarks.harness.SequenceChecker;
import io.cusinart.benchmarks.harness.TaskKind;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.cache.processor.EntryProcessorResult;
import javax.cache.processor.MutableEntry;
import org.apache.ignite.Ignite;
import org.apache.ignite.IgniteCache;
import org.apache.ignite.IgniteCompute;
import org.apache.ignite.Ignition;
import org.apache.ignite.cache.CacheAtomicityMode;
import org.apache.ignite.cache.CacheEntryProcessor;
import org.apache.ignite.cache.CacheMode;
import org.apache.ignite.configuration.CacheConfiguration;
import org.apache.ignite.configuration.IgniteConfiguration;
import org.apache.ignite.internal.IgniteVersionUtils;
import org.apache.ignite.lang.IgniteCallable;
import org.apache.ignite.lang.IgniteFuture;
import org.apache.ignite.lang.IgniteProductVersion;
import org.apache.ignite.spi.communication.tcp.TcpCommunicationSpi;
import org.apache.ignite.spi.discovery.tcp.TcpDiscoverySpi;
import org.apache.ignite.spi.discovery.tcp.ipfinder.vm.TcpDiscoveryVmIpFinder;

/** Task execution with Ignite 2: its compute grid, and entry processors for bulk submission. */
public final class IgnitePeer implements Peer {

  private static final String CACHE = "work";
  private static final BulkLoop CHUNKS = new BulkLoop(1_000, 8);

  /**
   * Offset of the communication port from the discovery port, which is below 32768. If an outgoing
   * connection occupies that port, Ignite takes the next.
   */
  private static final int COMMUNICATION = 20_000;

  @Override
  public String version() {
    IgniteProductVersion version = IgniteVersionUtils.VER;
    return String.format(
        Locale.ROOT, "%d.%d.%d", version.major(), version.minor(), version.maintenance());
  }

  @Override
  public List<String> settings() {
    return List.of(
        "the driver is a thick client (clientMode), and its compute is of the servers only",
        "IgniteCompute.callAsync(IgniteCallable), round robin; what a dead node had is sent again by"
            + " Ignite's failover",
        String.format(Locale.ROOT, "publicThreadPoolSize %d", MemberAddress.bodyThreads()),
        "bulk: IgniteCache.invokeAllAsync of 1,000 keys, 8 such calls in flight, a CacheEntryProcessor on"
            + " an ATOMIC cache without backups (IgniteCompute.apply of a collection was some 2,500"
            + " tasks/s here, an order below this)",
        "TcpDiscoveryVmIpFinder with the loopback's ports, localPortRange 0; no update notifier;"
            + " metrics log off; default failure detection");
  }

  @Override
  public void member(MemberAddress address) {
    var _ = start(address);
  }

  @Override
  public PeerDriver drive(MemberAddress address) {
    Ignite ignite = start(address);
    var config =
        new CacheConfiguration<Integer, Integer>(CACHE)
            .setCacheMode(CacheMode.PARTITIONED)
            .setAtomicityMode(CacheAtomicityMode.ATOMIC)
            .setBackups(0);
    return new Driver(
        ignite, ignite.compute(ignite.cluster().forServers()), ignite.getOrCreateCache(config));
  }

  static Ignite start(MemberAddress address) {
    return Ignition.start(config(address));
  }

  static IgniteConfiguration config(MemberAddress address) {
    var finder = new TcpDiscoveryVmIpFinder().setAddresses(address.addresses());
    return new IgniteConfiguration()
        .setIgniteInstanceName(address.name())
        .setConsistentId(address.name())
        .setClientMode(address.driver())
        .setLocalHost(MemberAddress.HOST)
        .setWorkDirectory(address.directory().toString())
        .setMetricsLogFrequency(0)
        .setConnectorConfiguration(null)
        .setClientConnectorConfiguration(null)
        .setPublicThreadPoolSize(MemberAddress.bodyThreads())
        .setDiscoverySpi(
            new TcpDiscoverySpi()
                .setLocalPort(address.port())
                .setLocalPortRange(0)
                .setIpFinder(finder))
        .setCommunicationSpi(
            new TcpCommunicationSpi().setLocalPort(address.port() + COMMUNICATION));
  }

  private record Driver(Ignite ignite, IgniteCompute compute, IgniteCache<Integer, Integer> cache)
      implements PeerDriver {

    @Override
    public int members() {
      return ignite.cluster().forServers().nodes().size();
    }

    @Override
    public void submit(TaskKind body, int number, CompletionCallback<Long> callback) {
      tell(compute.callAsync(new BodyTask(body, number)), callback);
    }

    @Override
    public List<Long> spinAll(int micros, int count) {
      var tasks = Stream.generate(() -> new BodyTask(TaskKind.SPIN, micros)).limit(count).toList();
      return List.copyOf(compute.call(tasks));
    }

    @Override
    public void echo(byte[] bytes, CompletionCallback<byte[]> callback) {
      tell(compute.callAsync(new EchoTask(bytes)), callback);
    }

    private static <T> void tell(IgniteFuture<T> future, CompletionCallback<T> callback) {
      future.listen(done -> {
        T value;
        try {
          value = done.get();
        } catch (RuntimeException failed) {
          callback.failed(failed);
          return;
        }
        callback.done(value);
      });
    }

    @Override
    public void bulk(SequenceChecker numbers) throws Exception {
      CHUNKS.run(numbers, this::all);
    }

    private CompletableFuture<List<Integer>> all(List<Integer> chunk) {
      var answers = new CompletableFuture<List<Integer>>();
      IgniteFuture<Map<Integer, EntryProcessorResult<Integer>>> future =
          cache.invokeAllAsync(new TreeSet<>(chunk), new NumberProcessor());
      future.listen(done -> {
        try {
          answers.complete(done.get().values().stream().map(EntryProcessorResult::get).toList());
        } catch (RuntimeException failed) {
          answers.completeExceptionally(failed);
        }
      });
      return answers;
    }
  }

  // A class rather than a record, because Ignite's marshaller cannot read records.

  private static final class BodyTask implements IgniteCallable<Long> {
    private static final long serialVersionUID = 1L;

    private final TaskKind body;
    private final int number;

    BodyTask(TaskKind body, int number) {
      this.body = body;
      this.number = number;
    }

    @Override
    public Long call() {
      return body.run(number);
    }
  }

  private static final class EchoTask implements IgniteCallable<byte[]> {
    private static final long serialVersionUID = 1L;

    private final byte[] bytes;

    EchoTask(byte[] bytes) {
      this.bytes = bytes;
    }

    @Override
    public byte[] call() {
      return bytes;
    }
  }

  private static final class NumberProcessor
      implements CacheEntryProcessor<Integer, Integer, Integer> {
    private static final long serialVersionUID = 1L;

    @Override
    public Integer process(MutableEntry<Integer, Integer> entry, Object... arguments) {
      return (int) TaskKind.NO_OP.run(entry.getKey());
    }
  }
}
