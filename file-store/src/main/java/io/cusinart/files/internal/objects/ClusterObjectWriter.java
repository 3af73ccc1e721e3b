package io.cusinart.files.internal.objects;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Registration;
import io.cusinart.files.ObjectInfo;
import io.cusinart.files.ObjectWriter;
import io.cusinart.files.internal.directory.ObjectEntry;
import io.cusinart.files.internal.directory.ObjectNames;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.directory.WriteCondition;
import java.util.List;
import java.util.Objects;

/**
 * The writer of a {@link ClusterObjectStore}. Closing it sends nothing and only ends the renewal of
 * its lease, so the chunks of a writer that is then abandoned expire. Not thread-safe, but any
 * thread may discard it.
 */
final class ClusterObjectWriter extends ObjectWriter {

  private enum State {
    OPEN,
    CLOSED,
    COMMITTED,
    DISCARDED
  }

  private final FileStore store;
  private final String bucket;
  private final String key;
  private final ContentWriter content;
  private final ClusterObjectStore owner;
  private final UncommittedWrites.Write write;
  private final Registration asStream = this::discard;
  private volatile State state = State.OPEN;
  private volatile UncommittedWrites uncommitted;

  /** Begins a write, and adds it to the open streams of its owner. */
  ClusterObjectWriter(ClusterObjectStore owner, String bucket, String key) {
    ObjectNames.checkKey(key);
    this.owner = owner;
    this.store = owner.fileStore();
    this.bucket = bucket;
    this.key = key;
    this.content = store.writePatiently(bucket);
    this.uncommitted = owner.uncommitted;
    this.write = new UncommittedWrites.Write(bucket + "/" + key, content.lease()::release);
    owner.streams.add(asStream);
  }

  /** Makes this a writer whose commit is left to the program. */
  ObjectWriter handOver() {
    uncommitted.add(write);
    return this;
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    boolean written = false;
    try {
      requireOpen();
      content.write(bytes, offset, length);
      write.onBytes();
      written = true;
    } catch (RefusedException refused) {
      throw refused.toFailure();
    } finally {
      if (!written) {
        // The caller may swallow the failure, and must not commit an object without these bytes.
        discard();
      }
    }
  }

  private void requireOpen() {
    if (state == State.COMMITTED) {
      throw new RuntimeFailure.Invalid(
          "[%s] was committed before this write, and lacks its bytes; close every wrapper before the commit"
              .formatted(write.name()));
    }
    if (state != State.OPEN || write.isReleased()) {
      throw ended();
    }
  }

  private RuntimeFailure ended() {
    return new RuntimeFailure.Invalid(
        "the stream of [%s] was committed, closed or discarded, or has failed; create a new one"
            .formatted(write.name()));
  }

  @Override
  public ObjectInfo commit() {
    return ClusterObjectStore.infoOf(ClusterObjectStore.call(() -> commitIf(WriteCondition.NONE)));
  }

  /** Commits, or throws {@link RefusedException}. Either ends the writer. */
  ObjectEntry commitIf(WriteCondition condition) {
    try {
      if (hasEnded() || write.isReleased()) {
        throw ended();
      }
      ObjectEntry entry =
          content.commit(
              chunks -> store.commitPatiently(bucket, key, chunks, List.of(), condition));
      state = State.COMMITTED;
      owner.uncommitted.onCommitted(write);
      owner.uncommittedOfCaller().onCommitted(write);
      return entry;
    } finally {
      discard();
    }
  }

  private boolean hasEnded() {
    return state == State.COMMITTED || state == State.DISCARDED;
  }

  @Override
  public synchronized void close() {
    if (state == State.OPEN) {
      state = State.CLOSED;
      owner.streams.remove(asStream);
      content.lease().close();
      // A task that closes a writer of its node, as one of a bean, must commit it too.
      UncommittedWrites ofCaller = owner.uncommittedOfCaller();
      if (!ofCaller.equals(uncommitted) && uncommitted.remove(write)) {
        uncommitted = ofCaller;
        ofCaller.add(write);
      }
    }
  }

  @Override
  public synchronized void discard() {
    if (!hasEnded()) {
      state = State.DISCARDED;
    }
    owner.streams.remove(asStream);
    boolean _ = uncommitted.remove(write);
    content.close();
  }
}
