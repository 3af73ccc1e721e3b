package io.cusinart.state.journal;

import com.typesafe.config.Config;
import io.cusinart.core.membership.MemberObserver;
import io.cusinart.core.storage.datadir.DiskFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ddata.DurableStore;
import org.apache.pekko.cluster.ddata.DurableStore.DurableDataEnvelope;
import org.apache.pekko.serialization.SerializationExtension;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the durable data of Pekko's replicator in a journal and confirms each value once it is on
 * the disk. An actor, created by the replicator when this class is its {@code
 * durable.store-actor-class}; the journal is in {@code durable.folder}.
 *
 * <p>A node must not continue without its disk, since values that others consider stored here would
 * be lost. It therefore leaves its cluster, to be restarted by its process or a supervisor. While
 * its file system is read-only, it could not start again or log the reason. Until that ends, it
 * stays, confirms no value, and reports the disk in its health checks.
 */
public final class JournalStore extends AbstractActor {

  private static final Logger LOG = LoggerFactory.getLogger(JournalStore.class);

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(2);

  /** The reason for a shutdown that the node itself starts. */
  public enum DiskFailed implements CoordinatedShutdown.Reason {
    /** The node can no longer store its state safely. */
    INSTANCE
  }

  private final ActorSystem system = getContext().getSystem();
  private final Path folder;
  private @Nullable JournalWriter<DurableDataEnvelope> writer;
  private Map<String, DurableDataEnvelope> loaded = Map.of();
  private volatile boolean stopped;

  /**
   * Called by Pekko.
   *
   * @param durable the section {@code durable} of the replicator's configuration
   */
  public JournalStore(Config durable) {
    this.folder = Path.of(durable.getString("folder"));
  }

  @Override
  public void preStart() throws IOException {
    try {
      Journal<DurableDataEnvelope> journal = open();
      loaded = journal.values();
      writer = JournalWriter.start(journal, this::onWriteFailed, JournalMetrics.of(system));
    } catch (IOException | RuntimeException unusable) {
      leaveCluster(unusable);
      throw unusable;
    }
  }

  private Journal<DurableDataEnvelope> open() throws IOException {
    Cluster cluster = Cluster.get(system);
    String owner =
        "node %s of cluster %s"
            .formatted(MemberObserver.describe(cluster.selfMember()).id(), system.name());
    return JournalDirectory.openJournal(
        folder, owner, new EnvelopeCodec(SerializationExtension.get(system)));
  }

  private void onWriteFailed(IOException failed) {
    if (isReadOnly()) {
      LOG.error(
          "This node refuses durable writes, because the file system of [{}] is read-only; repair it, then restart the node",
          folder);
    }
    leaveUnlessReadOnly(failed);
  }

  private void leaveUnlessReadOnly(IOException failed) {
    if (stopped) {
      return;
    }
    if (isReadOnly()) {
      CompletableFuture.delayedExecutor(
              PROBE_INTERVAL.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread)
          .execute(() -> leaveUnlessReadOnly(failed));
    } else {
      leaveCluster(failed);
    }
  }

  /** Tries a write, since ext4 may refuse them after an error without changing its mount flags. */
  private boolean isReadOnly() {
    try {
      Files.delete(Files.createTempFile(folder, "probe", null));
      return false;
    } catch (IOException failed) {
      return DiskFailure.of(failed, folder).kind() == DiskFailure.Kind.READ_ONLY;
    }
  }

  private void leaveCluster(Exception why) {
    LOG.error(
        "This node leaves its cluster because it cannot store its state in [{}]: {}; then restart it",
        folder,
        why instanceof IOException failed
            ? DiskFailure.of(failed, folder).text()
            : why.getMessage());
    var _ = CoordinatedShutdown.get(system).run(DiskFailed.INSTANCE);
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .matchEquals(DurableStore.LoadAll$.MODULE$, _ -> onLoadAll())
        .match(DurableStore.Store.class, this::onStore)
        .build();
  }

  private void onLoadAll() {
    if (!loaded.isEmpty()) {
      getSender().tell(new DurableStore.LoadData(scala(loaded)), getSelf());
      loaded = Map.of();
    }
    getSender().tell(DurableStore.LoadAllCompleted$.MODULE$, getSelf());
  }

  private static <T> scala.collection.immutable.Map<String, T> scala(Map<String, T> map) {
    return scala.collection.immutable.Map$.MODULE$.from(
        scala.jdk.javaapi.CollectionConverters.asScala(map));
  }

  private void onStore(DurableStore.Store store) {
    var journal = Objects.requireNonNull(writer, "started");
    if (store.reply().isEmpty()) {
      journal.store(store.key(), store.data());
    } else {
      DurableStore.StoreReply reply = store.reply().get();
      var self = getSelf();
      journal.store(
          store.key(),
          store.data(),
          refusal -> reply.replyTo().tell(replyFor(reply, refusal), self));
    }
  }

  private static Object replyFor(DurableStore.StoreReply reply, Optional<String> refusal) {
    return refusal.isEmpty() ? reply.successMsg() : reply.failureMsg();
  }

  @Override
  public void postStop() {
    stopped = true;
    if (writer != null) {
      writer.close();
    }
  }
}
