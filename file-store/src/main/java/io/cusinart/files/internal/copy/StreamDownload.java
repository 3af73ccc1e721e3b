package io.cusinart.files.internal.copy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.storage.files.OutputFile;
import io.cusinart.files.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.LongConsumer;

/** The copy of an object to a pipe or a device, which cannot take any bytes back. Immutable. */
record StreamDownload(ObjectStore store, StorePath source, long size, OutputFile output)
    implements Transfer {

  private static final int BUFFER_BYTES = 256 << 10;

  @Override
  public String name() {
    return source.toString();
  }

  @Override
  public boolean isUnchanged(LongConsumer compared) {
    return false;
  }

  @Override
  public void copy(CopyProgress.Attempt attempt) throws IOException {
    try (InputStream content = store.open(source.bucket(), source.path())) {
      var block = new byte[BUFFER_BYTES];
      try (OutputStream target = output.openStream()) {
        for (int count; (count = content.read(block)) >= 0; ) {
          target.write(block, 0, count);
          attempt.addCopied(count);
        }
      } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate failed) {
        // Another attempt would write the beginning twice.
        throw new RuntimeFailure.Invalid("the output is incomplete: " + failed.getMessage());
      }
    }
  }

  @Override
  public String explain(IOException failed) {
    return "[%s] cannot be written: %s".formatted(output.path(), failed.getMessage());
  }
}
