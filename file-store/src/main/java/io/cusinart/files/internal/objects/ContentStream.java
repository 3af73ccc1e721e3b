package io.cusinart.files.internal.objects;

import io.cusinart.files.ObjectContent;
import io.cusinart.files.ObjectWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The stream that an {@link ObjectContent} gets. It ignores the close of a wrapper, and remembers a
 * failure that a wrapper may swallow. Not thread-safe.
 */
public final class ContentStream extends OutputStream {

  private final ObjectWriter writer;
  private volatile @Nullable Exception firstFailure;

  private ContentStream(ObjectWriter writer) {
    this.writer = writer;
  }

  /** Runs the commit if the function returns and no write has failed, and otherwise discards. */
  public static <T> T writeAndCommit(ObjectContent content, ObjectWriter writer, Supplier<T> commit)
      throws IOException {
    try {
      var stream = new ContentStream(writer);
      content.writeTo(stream);
      return switch (stream.firstFailure) {
        case null -> commit.get();
        case IOException failed -> throw failed;
        case Exception failed -> throw (RuntimeException) failed;
      };
    } finally {
      writer.discard();
    }
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      writer.write(bytes, offset, length);
    } catch (IOException | RuntimeException failed) {
      if (firstFailure == null) {
        firstFailure = failed;
      }
      throw failed;
    }
  }
}
