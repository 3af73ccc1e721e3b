package io.cusinart.sharding.internal.replica;

import io.cusinart.core.services.PeerClient;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.internal.files.ReplicatedFiles;
import io.cusinart.sharding.internal.files.StateFiles;
import io.cusinart.sharding.internal.storage.SnapshotStore;
import io.cusinart.sharding.internal.storage.SnapshotWriter;
import io.cusinart.sharding.raft.RaftMessage.InstallSnapshot;
import io.cusinart.sharding.raft.SnapshotMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes, sends and receives the snapshots of a replica, away from its own thread where the disk is
 * read or waited for. Called by one thread at a time.
 */
public final class SnapshotTransfer {

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotTransfer.class);

  private final SnapshotStore store;
  private final Executor threads;
  private final Consumer<RuntimeException> onFailure;
  private final StateFiles files;
  private volatile boolean writing;
  private SnapshotStore.@Nullable Writer incoming;

  /**
   * Creates the transfer.
   *
   * @param onFailure called on any thread if a snapshot cannot be read, or one that arrives cannot
   *     be kept
   */
  public SnapshotTransfer(
      SnapshotStore store, Executor threads, Consumer<RuntimeException> onFailure) {
    this(store, threads, onFailure, StateFiles.NONE);
  }

  /** Creates the transfer of snapshots that also list these files. */
  SnapshotTransfer(
      SnapshotStore store,
      Executor threads,
      Consumer<RuntimeException> onFailure,
      StateFiles files) {
    this.files = files;
    this.onFailure = onFailure;
    this.store = store;
    this.threads = threads;
  }

  boolean isWriting() {
    return writing;
  }

  /**
   * Writes the state of this replica.
   *
   * @param position index, term and configuration of the state; the size is not known yet
   */
  public void write(SnapshotMetadata position, ReplicatedStateMachine.Snapshot content) {
    writing = true;
    SnapshotStore.Writer target = store.begin();
    StateFiles.Checkpoint checkpoint = files.checkpoint();
    Consumer<Boolean> onEnded =
        durable -> {
          checkpoint.onEnded(durable);
          writing = false;
        };
    Consumer<Throwable> giveUp =
        failed -> {
          LOG.warn("A snapshot was not written, so its log stays longer: {}", failed.toString());
          target.abandon();
          onEnded.accept(false);
        };
    Runnable write =
        () -> {
          try {
            var parts = new SnapshotWriter(target);
            checkpoint.writeTo(parts);
            content.writeTo(parts);
            parts.finish();
            target.finish(
                withSize(position, target.sizeBytes()), failed -> onEnded.accept(failed.isEmpty()));
          } catch (IOException | RuntimeException failed) {
            giveUp.accept(failed);
          }
        };
    var _ =
        checkpoint
            .force()
            .whenComplete((_, failed) ->
                threads.execute(
                    failed == null ? write : () -> giveUp.accept(PeerClient.causeOf(failed))));
  }

  private static SnapshotMetadata withSize(SnapshotMetadata position, long sizeBytes) {
    return new SnapshotMetadata(
        position.index(), position.term(), position.configuration(), sizeBytes);
  }

  /** Reads the part that a message is to carry, and passes the complete message on. */
  void addData(InstallSnapshot install, Consumer<InstallSnapshot> then) {
    threads.execute(() -> {
      try {
        store
            .read(install.snapshot(), install.offset())
            .ifPresent(data -> then.accept(withData(install, data)));
      } catch (RuntimeException unreadable) {
        onFailure.accept(unreadable);
      }
    });
  }

  private static InstallSnapshot withData(InstallSnapshot install, byte[] data) {
    return new InstallSnapshot(
        install.term(),
        install.from(),
        install.round(),
        install.snapshot(),
        install.offset(),
        data);
  }

  /**
   * Runs an action once the disk has taken the parts that have arrived, which paces their sender.
   */
  void afterReceived(Runnable then) {
    if (incoming == null) {
      then.run();
    } else {
      incoming.sync(failure -> failure.ifPresentOrElse(onFailure, then));
    }
  }

  /**
   * Adds a part that has arrived. Tells the replica when the snapshot and its files are durable.
   */
  void receive(
      SnapshotMetadata snapshot, long offset, byte[] data, Consumer<ReplicaMessage> replica) {
    if (offset == 0) {
      if (incoming != null) {
        incoming.abandon();
      }
      incoming = store.begin();
    }
    SnapshotStore.Writer target = incoming;
    if (target == null) {
      throw new UncheckedIOException(new IOException("a snapshot without its first part"));
    }
    target.append(data, data.length);
    files.receive(offset, data);
    if (target.sizeBytes() == snapshot.sizeBytes()) {
      Runnable finish = () -> finish(snapshot, target, replica);
      if (files instanceof ReplicatedFiles) {
        files.copy(
            snapshot.index(),
            snapshot.configuration().members(),
            () -> replica.accept(new ReplicaMessage.Synced(Optional.empty(), finish)));
      } else {
        finish.run();
      }
    }
  }

  /** Completes a snapshot, unless a newer one has begun to arrive while its files were copied. */
  private void finish(
      SnapshotMetadata snapshot, SnapshotStore.Writer target, Consumer<ReplicaMessage> replica) {
    if (target.equals(incoming)) {
      incoming = null;
      target.finish(
          snapshot,
          failure ->
              failure.ifPresentOrElse(
                  onFailure, () -> replica.accept(new ReplicaMessage.SnapshotReceived())));
    }
  }
}
