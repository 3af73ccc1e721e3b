package io.cusinart.files.internal.objects;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.files.ConditionalWrite;
import io.cusinart.files.ObjectContent;
import io.cusinart.files.ObjectInfo;
import io.cusinart.files.internal.directory.DirectoryCommand.Delete;
import io.cusinart.files.internal.directory.DirectoryReply.Done;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.directory.WriteCondition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The conditional writes of a {@link ClusterObjectStore}. Each sends its command once, and the
 * shard answers a repeated delivery with the first reply, so no write conflicts with itself.
 * Immutable.
 */
record ClusterConditionalWrite(ClusterObjectStore objects, String bucket, String key, long version)
    implements ConditionalWrite {

  ClusterConditionalWrite {
    if (version < 0) {
      throw new RuntimeFailure.Invalid(
          "the expected version must be that of an ObjectInfo, or 0 for an absent object, but is "
              + version);
    }
  }

  @Override
  public Optional<ObjectInfo> put(byte[] content) {
    return commit(objects.beginWrite(bucket, key, content));
  }

  @Override
  public Optional<ObjectInfo> write(ObjectContent content) throws IOException {
    ClusterObjectWriter writer = objects.beginWrite(bucket, key);
    return ContentStream.writeAndCommit(content, writer, () -> commit(writer));
  }

  @Override
  public Optional<ObjectInfo> write(long offset, ByteBuffer source) {
    var write = new PositionalWrite(objects.fileStore(), bucket, key, offset, source);
    Optional<ObjectInfo> written =
        unlessConflicting(() -> write.run(version)).map(ClusterObjectStore::infoOf);
    written.ifPresent(_ -> source.position(source.limit()));
    return written;
  }

  @Override
  public boolean delete() {
    var command = new Delete(bucket, List.of(key), WriteCondition.ofVersion(version));
    return unlessConflicting(() -> objects.fileStore().execute(bucket, command, Done.class))
        .isPresent();
  }

  private Optional<ObjectInfo> commit(ClusterObjectWriter writer) {
    return unlessConflicting(() -> writer.commitIf(WriteCondition.ofVersion(version)))
        .map(ClusterObjectStore::infoOf);
  }

  private static <T> Optional<T> unlessConflicting(Supplier<T> operation) {
    try {
      return Optional.of(operation.get());
    } catch (RefusedException refused) {
      if (refused.reason() == RefusedException.Reason.CONDITION_FAILED) {
        return Optional.empty();
      }
      throw refused.toFailure();
    }
  }
}
