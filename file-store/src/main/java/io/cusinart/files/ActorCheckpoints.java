package io.cusinart.files;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.actors.Checkpointed;
import io.cusinart.core.internal.handles.MethodCall;
import io.cusinart.core.internal.names.CheckpointStore;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The checkpoints of named actors, one object for each name. It has a header, which each new actor
 * writes at once, so that the version which its predecessor knows is outdated. Thread-safe.
 */
record ActorCheckpoints(ObjectStore store) implements CheckpointStore {
  static final String BUCKET = "actor-checkpoints";

  /**
   * "CKP1". A byte that is 1 while no call has followed the state comes next, and then the lineage.
   */
  private static final int MAGIC = 0x434B5031;

  private static final int HEADER_BYTES = 13;

  @Override
  public Checkpoint open(String name, String type, Checkpointed object) throws IOException {
    store.createBucket(BUCKET);
    Optional<ObjectInfo> saved = store.stat(BUCKET, name);
    long lineage = ThreadLocalRandom.current().nextLong();
    if (saved.isPresent()) {
      try (var in = new DataInputStream(new BufferedInputStream(store.open(BUCKET, name)))) {
        if (saved.get().size() < HEADER_BYTES || in.readInt() != MAGIC) {
          throw new RuntimeFailure.Invalid(
              "%s/%s is not a checkpoint; delete it, or use another name".formatted(BUCKET, name));
        }
        boolean complete = in.readBoolean();
        long earlier = in.readLong();
        lineage = complete ? earlier : lineage;
        if (saved.get().size() > HEADER_BYTES) {
          requireType(name, in.readUTF(), object);
          object.load(in);
        }
      }
    }
    ObjectInfo claimed =
        store
            .ifVersion(BUCKET, name, saved.map(ObjectInfo::version).orElse(0L))
            .write(0, headerOf(true, lineage))
            .orElseThrow(() ->
                new RuntimeFailure.Unavailable(
                    "%s/%s has changed while it was loaded".formatted(BUCKET, name),
                    Duration.ZERO));
    return new Opened(name, type, object, lineage, claimed.version());
  }

  private static void requireType(String name, String saved, Checkpointed object) {
    if (!MethodCall.hasSupertype(object.getClass(), saved)) {
      throw new RuntimeFailure.Invalid(
          "%s/%s is a checkpoint of type %s, and not %s; delete it, or use another name"
              .formatted(BUCKET, name, saved, object.getClass().getSimpleName()));
    }
  }

  private static ByteBuffer headerOf(boolean complete, long lineage) {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).putInt(MAGIC);
    return header.put((byte) (complete ? 1 : 0)).putLong(lineage).flip();
  }

  private final class Opened implements Checkpoint {
    private final String name;
    private final String type;
    private final Checkpointed object;
    private final long lineage;
    private long version;
    private boolean outdated;

    Opened(String name, String type, Checkpointed object, long lineage, long version) {
      this.name = name;
      this.type = type;
      this.object = object;
      this.lineage = lineage;
      this.version = version;
    }

    @Override
    public long lineage() {
      return lineage;
    }

    @Override
    public boolean markOutdated() {
      if (!outdated) {
        outdated =
            accept(store.ifVersion(BUCKET, name, version).write(0, headerOf(false, lineage)));
      }
      return outdated;
    }

    @Override
    @SuppressWarnings("ByteBufferBackingArray") // The header has an array of its own.
    public boolean save() throws IOException {
      // A write that throws may still have removed the mark.
      outdated = false;
      ObjectContent content =
          stream -> {
            var out = new DataOutputStream(new BufferedOutputStream(stream));
            out.write(headerOf(true, lineage).array());
            out.writeUTF(type);
            object.save(out);
            out.flush();
          };
      return accept(store.ifVersion(BUCKET, name, version).write(content));
    }

    private boolean accept(Optional<ObjectInfo> written) {
      version = written.map(ObjectInfo::version).orElse(version);
      return written.isPresent();
    }
  }
}
