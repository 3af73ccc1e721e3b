package io.cusinart.files.internal.s3;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;

import io.cusinart.files.internal.directory.DirectoryCommand.CommitPart;
import io.cusinart.files.internal.directory.DirectoryCommand.Content;
import io.cusinart.files.internal.directory.DirectoryCommand.PartChoice;
import io.cusinart.files.internal.directory.DirectoryQuery.ListParts;
import io.cusinart.files.internal.directory.DirectoryQuery.LookupPart;
import io.cusinart.files.internal.directory.DirectoryReply.Found;
import io.cusinart.files.internal.directory.DirectoryReply.PartEntry;
import io.cusinart.files.internal.directory.DirectoryReply.PartPage;
import io.cusinart.files.internal.directory.LocatedObject;
import io.cusinart.files.internal.directory.ObjectEntry;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import io.cusinart.files.internal.objects.ContentReader;
import io.cusinart.files.internal.objects.FileStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored parts of one multipart upload, with the checksums that were verified when they
 * arrived. Those of part N are kept in the ETag of an empty part -N, which no client can name, and
 * which ends with the upload. Immutable. Methods block.
 */
record UploadParts(FileStore store, String bucket, String key, long upload) {

  private static final int PAGE_PARTS = 2_000;

  /** Adds or replaces a part, with its verified checksums by algorithm. */
  void commit(int number, Content content, Map<String, String> checksums) {
    commit(number, content);
    if (!checksums.isEmpty()) {
      String text =
          checksums.entrySet().stream()
              .map(each -> " " + each.getKey() + ":" + each.getValue())
              .collect(joining("", content.etag(), ""));
      commit(-number, new Content(text, List.of()));
    }
  }

  private void commit(int number, Content content) {
    store.execute(bucket, new CommitPart(bucket, key, upload, number, content, store.now()));
  }

  /**
   * Returns the chosen parts; empty if the upload has ended, as it has when a client repeats the
   * completion. That checks the ETags too, so no part can be replaced unnoticed in the meantime.
   */
  Optional<List<StoredBytes>> find(List<PartChoice> chosen) {
    try {
      Map<Integer, PartEntry> all = listAll();
      return Optional.of(chosen.stream().map(each -> bytesOf(each, all)).toList());
    } catch (RefusedException refused) {
      if (refused.reason() == Reason.NO_SUCH_UPLOAD) {
        return Optional.empty();
      }
      throw refused;
    }
  }

  private Map<Integer, PartEntry> listAll() {
    var all = new HashMap<Integer, PartEntry>();
    int after = Integer.MIN_VALUE;
    while (true) {
      var query = new ListParts(bucket, key, upload, after, PAGE_PARTS);
      PartPage page = store.query(bucket, query, PartPage.class);
      page.parts().forEach(each -> all.put(each.number(), each));
      if (!page.truncated()) {
        return all;
      }
      after = page.parts().getLast().number();
    }
  }

  private StoredBytes bytesOf(PartChoice choice, Map<Integer, PartEntry> all) {
    PartEntry part = all.get(choice.number());
    if (part == null || !part.etag().equals(choice.etag())) {
      throw RefusedException.invalidPart(choice.number());
    }
    var lookup = new LookupPart(bucket, key, upload, part.number(), part.etag());
    return new StoredBytes(
        part.size(),
        checksumsOf(part, all.get(-part.number())),
        sink -> read(store.query(bucket, lookup, Found.class).object(), sink));
  }

  /** The kept checksums may be those of an earlier part with this number. */
  private static Map<String, String> checksumsOf(PartEntry part, @Nullable PartEntry kept) {
    return kept == null || !kept.etag().startsWith(part.etag() + " ")
        ? Map.of()
        : Stream.of(kept.etag().split(" ", -1))
            .skip(1)
            .map(each -> each.split(":", 2))
            .collect(toMap(pair -> pair[0], pair -> pair[1]));
  }

  /** Returns the bytes of the object that the upload has become. */
  StoredBytes bytesOf(ObjectEntry completed) {
    return new StoredBytes(
        completed.size(),
        Map.of(),
        sink -> {
          LocatedObject object = store.lookup(bucket, key, 0, Long.MAX_VALUE);
          if (object.entry().version() != completed.version()) {
            throw new RefusedException(
                Reason.NO_SUCH_UPLOAD, "the upload is complete, and its object has been replaced");
          }
          read(object, sink);
        });
  }

  private void read(LocatedObject object, BodyDigest.Sink sink) {
    try (ContentReader reader = store.read(object, 0, Long.MAX_VALUE)) {
      for (byte[] next = reader.nextBlock(); next.length > 0; next = reader.nextBlock()) {
        sink.update(next, 0, next.length);
      }
    }
  }
}
