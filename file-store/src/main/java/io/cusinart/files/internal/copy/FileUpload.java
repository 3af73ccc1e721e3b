package io.cusinart.files.internal.copy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.files.ObjectContent;
import io.cusinart.files.ObjectInfo;
import io.cusinart.files.internal.objects.BatchWrite;
import io.cusinart.files.internal.objects.ClusterObjectStore;
import io.cusinart.files.internal.objects.ResumableUpload;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * The copy of a local file to an object. Immutable.
 *
 * @param size the size of the file when it was listed
 * @param existing the object that had the key when the copy began
 */
record FileUpload(
    ClusterObjectStore store, Path file, long size, StorePath target, Optional<ObjectInfo> existing)
    implements Transfer {

  @Override
  public String name() {
    return file.toString();
  }

  @Override
  public boolean isUnchanged(LongConsumer compared) throws IOException {
    return existing.isPresent()
        && existing.get().size() == Files.size(file)
        && new FileParts(file, existing.get().size()).matches(existing.get().etag(), compared);
  }

  @Override
  public void copy(CopyProgress.Attempt attempt) throws IOException {
    BasicFileAttributes before = Files.readAttributes(file, BasicFileAttributes.class);
    var parts = new FileParts(file, before.size());
    if (parts.count() > 1) {
      copyParts(parts, before, attempt);
      return;
    }
    ObjectContent content =
        out -> {
          parts.copy(0, out, attempt::addCopied);
          requireUnmodified(before);
        };
    var _ = store.write(target.bucket(), target.path(), content);
  }

  /** Copies tiny files to one bucket, as a {@link BatchCopy}. */
  static List<FileUpload> copyTogether(List<FileUpload> uploads) {
    var contents = new LinkedHashMap<String, byte[]>();
    for (FileUpload each : uploads) {
      each.readAsListed().ifPresent(bytes -> contents.put(each.target.path(), bytes));
    }
    FileUpload first = uploads.getFirst();
    Set<String> stored = new BatchWrite(first.store, first.target.bucket()).run(contents);
    return uploads.stream().filter(each -> stored.contains(each.target.path())).toList();
  }

  /** Reads the whole file; empty if that fails, or the file has changed its size or changes. */
  private Optional<byte[]> readAsListed() {
    try {
      BasicFileAttributes before = Files.readAttributes(file, BasicFileAttributes.class);
      if (before.size() != size) {
        return Optional.empty();
      }
      var content = new ByteArrayOutputStream((int) size);
      new FileParts(file, size).copy(0, content, _ -> {});
      requireUnmodified(before);
      return Optional.of(content.toByteArray());
    } catch (IOException | RuntimeFailure.Invalid _) {
      return Optional.empty();
    }
  }

  private void copyParts(FileParts parts, BasicFileAttributes before, CopyProgress.Attempt attempt)
      throws IOException {
    var upload = new ResumableUpload(store, target.bucket(), target.path());
    Map<Integer, String> stored = upload.listParts();
    var etags = new ArrayList<String>();
    while (etags.size() < parts.count()) {
      int part = etags.size();
      String earlier = stored.get(part);
      if (earlier != null && earlier.equals(parts.digestOf(part, _ -> {}))) {
        attempt.addKept(parts.sizeOf(part));
        etags.add(earlier);
      } else {
        etags.add(upload.write(part, out -> parts.copy(part, out, attempt::addCopied)));
      }
      requireUnmodified(before);
    }
    upload.complete(etags);
  }

  /** Keeps a mixture of two versions of the file from becoming an object. */
  private void requireUnmodified(BasicFileAttributes before) throws IOException {
    BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
    if (now.size() != before.size() || !now.lastModifiedTime().equals(before.lastModifiedTime())) {
      throw new RuntimeFailure.Invalid(
          "it changed while it was read; repeat the copy when it is complete");
    }
  }

  @Override
  public String explain(IOException failed) {
    return LocalFiles.explainReadFailure(failed);
  }
}
