package io.cusinart.files.internal.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.files.internal.directory.DirectoryReply.BucketEntry;
import io.cusinart.files.internal.directory.DirectoryReply.PartEntry;
import io.cusinart.files.internal.directory.DirectoryReply.UploadEntry;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The objects and uploads of one bucket, with their totals. Not thread-safe. */
final class BucketState {

  private static final int ENTRY_BYTES = 240;
  private static final int HEADER_BYTES = 120;
  private static final int CHUNK_BYTES = 28;

  /** An object and the serials of its chunks. */
  record Stored(ObjectEntry entry, List<Long> chunks) {}

  /** A part and the serials of its chunks. */
  record Part(PartEntry entry, List<Long> chunks) {}

  /** The place of an upload in the list of all. */
  record UploadKey(String key, long id) {}

  /** An upload as a snapshot has it. */
  record UploadImage(
      UploadEntry entry, List<ObjectEntry.Header> headers, long activeAt, List<Part> parts) {}

  /** A bucket as a snapshot has it. */
  record Image(BucketEntry entry, List<Stored> objects, List<UploadImage> uploads) {}

  /** A multipart upload. */
  static final class Upload {
    final UploadEntry entry;
    final List<ObjectEntry.Header> headers;
    final NavigableMap<Integer, Part> parts = new TreeMap<>();

    /** The group's time of the last change. */
    long activeAt;

    Upload(UploadEntry entry, List<ObjectEntry.Header> headers, long activeAt) {
      this.entry = entry;
      this.headers = headers;
      this.activeAt = activeAt;
    }

    /** Returns the parts 1 to {@code count}, which must be at least one. */
    List<Part> firstParts(int count) {
      List<Part> found =
          count < 1 ? List.of() : List.copyOf(parts.subMap(1, true, count, true).values());
      if (found.isEmpty() || found.size() < count) {
        throw new RefusedException(
            Reason.INVALID_PART,
            "the upload of [%s] has %s of %s parts; repeat the write"
                .formatted(entry.key(), found.size(), count));
      }
      return found;
    }
  }

  final BucketEntry entry;
  final NavigableMap<String, Stored> objects = new TreeMap<>(ObjectNames.ORDER);
  final NavigableMap<UploadKey, Upload> uploads =
      new TreeMap<>(
          Comparator.comparing(UploadKey::key, ObjectNames.ORDER).thenComparingLong(UploadKey::id));
  private long bytes;
  private long heapBytes = ENTRY_BYTES;

  BucketState(BucketEntry entry) {
    this.entry = entry;
  }

  static BucketState of(Image image) {
    var bucket = new BucketState(image.entry());
    image.objects().forEach(bucket::put);
    for (UploadImage each : image.uploads()) {
      var upload = new Upload(each.entry(), each.headers(), each.activeAt());
      bucket.add(upload);
      each.parts().forEach(part -> bucket.putPart(upload, part));
    }
    return bucket;
  }

  Image image() {
    return new Image(
        entry,
        new ArrayList<>(objects.values()),
        uploads.values().stream()
            .map(each ->
                new UploadImage(
                    each.entry, each.headers, each.activeAt, List.copyOf(each.parts.values())))
            .toList());
  }

  @Nullable ObjectEntry entryOf(String key) {
    Stored found = objects.get(key);
    return found == null ? null : found.entry();
  }

  /** Returns the keys of the objects that are parts of a dataset. */
  List<String> keysOf(PartNames names) {
    var found = new ArrayList<String>();
    // Not a stream, which would first count all keys of the view.
    for (String key : objects.tailMap(names.stem(), true).keySet()) {
      if (!key.startsWith(names.stem())) {
        break;
      }
      if (names.matches(key)) {
        found.add(key);
      }
    }
    return found;
  }

  /** Stores an object, and returns the chunks of the one that it replaces. */
  List<Long> put(Stored object) {
    List<Long> replaced = remove(object.entry().key());
    objects.put(object.entry().key(), object);
    count(object, 1);
    return replaced;
  }

  /** Removes an object, and returns its chunks. */
  List<Long> remove(String key) {
    Stored old = objects.remove(key);
    if (old == null) {
      return List.of();
    }
    count(old, -1);
    return old.chunks();
  }

  private void count(Stored object, int sign) {
    bytes += sign * object.entry().size();
    heapBytes += sign * sizeOf(object.entry().key(), object.entry().headers(), object.chunks());
  }

  private static long sizeOf(String key, List<ObjectEntry.Header> headers, List<Long> chunks) {
    long size = ENTRY_BYTES + key.getBytes(UTF_8).length + (long) CHUNK_BYTES * chunks.size();
    for (ObjectEntry.Header each : headers) {
      size += HEADER_BYTES + each.name().length() + each.value().length();
    }
    return size;
  }

  Upload upload(String key, long id) {
    Upload found = uploads.get(new UploadKey(key, id));
    if (found == null) {
      throw new RefusedException(
          Reason.NO_SUCH_UPLOAD,
          "the upload of [%s] does not exist; it may be complete or aborted".formatted(key));
    }
    return found;
  }

  /** Returns the uploads of the same key that began before this one. */
  List<Upload> uploadsBefore(Upload later) {
    String key = later.entry.key();
    return List.copyOf(
        uploads.subMap(new UploadKey(key, 0), new UploadKey(key, later.entry.id())).values());
  }

  void add(Upload upload) {
    uploads.put(new UploadKey(upload.entry.key(), upload.entry.id()), upload);
    heapBytes += sizeOf(upload.entry.key(), upload.headers, List.of());
  }

  /** Stores a part, and returns the chunks of the one that it replaces. */
  List<Long> putPart(Upload upload, Part part) {
    Part old = upload.parts.put(part.entry().number(), part);
    heapBytes += sizeOf(part) - (old == null ? 0 : sizeOf(old));
    return old == null ? List.of() : old.chunks();
  }

  private static long sizeOf(Part part) {
    return sizeOf("", List.of(), part.chunks());
  }

  /** Removes an upload, and returns the chunks of its parts. */
  List<Long> drop(Upload upload) {
    uploads.remove(new UploadKey(upload.entry.key(), upload.entry.id()));
    heapBytes -= sizeOf(upload.entry.key(), upload.headers, List.of());
    heapBytes -= upload.parts.values().stream().mapToLong(BucketState::sizeOf).sum();
    return upload.parts.values().stream().flatMap(part -> part.chunks().stream()).toList();
  }

  long bytes() {
    return bytes;
  }

  long heapBytes() {
    return heapBytes;
  }
}
