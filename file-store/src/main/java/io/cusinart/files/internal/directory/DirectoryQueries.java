package io.cusinart.files.internal.directory;

import io.cusinart.files.internal.directory.DirectoryQuery.CheckSameContent;
import io.cusinart.files.internal.directory.DirectoryQuery.CountLeased;
import io.cusinart.files.internal.directory.DirectoryQuery.FindUsers;
import io.cusinart.files.internal.directory.DirectoryQuery.GetKeys;
import io.cusinart.files.internal.directory.DirectoryQuery.ListBuckets;
import io.cusinart.files.internal.directory.DirectoryQuery.ListChunks;
import io.cusinart.files.internal.directory.DirectoryQuery.ListObjects;
import io.cusinart.files.internal.directory.DirectoryQuery.ListParts;
import io.cusinart.files.internal.directory.DirectoryQuery.ListUploads;
import io.cusinart.files.internal.directory.DirectoryQuery.Locate;
import io.cusinart.files.internal.directory.DirectoryQuery.Lookup;
import io.cusinart.files.internal.directory.DirectoryQuery.LookupPart;
import io.cusinart.files.internal.directory.DirectoryQuery.Summarize;
import io.cusinart.files.internal.directory.DirectoryReply.Buckets;
import io.cusinart.files.internal.directory.DirectoryReply.Done;
import io.cusinart.files.internal.directory.DirectoryReply.Found;
import io.cusinart.files.internal.directory.DirectoryReply.ObjectPage;
import io.cusinart.files.internal.directory.DirectoryReply.PartPage;
import io.cusinart.files.internal.directory.DirectoryReply.Statuses;
import io.cusinart.files.internal.directory.DirectoryReply.Summary;
import io.cusinart.files.internal.directory.DirectoryReply.UploadEntry;
import io.cusinart.files.internal.directory.DirectoryReply.UploadPage;
import io.cusinart.files.internal.directory.DirectoryReply.Users;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Answers queries from the state of a shard, without changing it. */
final class DirectoryQueries {

  /** Sorts behind the rest of any key. */
  private static final String HIGHEST =
      Character.toString(Character.MAX_CODE_POINT).repeat(ObjectNames.MAX_KEY_BYTES / 4);

  private static final int MAX_CHUNKS_PER_PAGE = 4_096;

  private final ObjectDirectory directory;

  DirectoryQueries(ObjectDirectory directory) {
    this.directory = directory;
  }

  DirectoryReply answer(DirectoryQuery query) {
    return switch (query) {
      case ListBuckets _ ->
          new Buckets(directory.buckets.values().stream().map(each -> each.entry).toList());
      case Lookup lookup -> lookup(lookup);
      case LookupPart lookup -> lookupPart(lookup);
      case ListObjects list -> listObjects(list);
      case ListUploads list -> listUploads(list);
      case ListParts list -> listParts(list);
      case Locate(List<ChunkId> ids) ->
          new Statuses(ids.stream().map(directory.chunks::statusOf).toList());
      case ListChunks(long after) -> directory.chunks.page(after);
      case FindUsers find -> findUsers(find);
      case Summarize _ -> summarize();
      case CountLeased _ -> directory.chunks.leased();
      case GetKeys _ -> directory.keys();
      case CheckSameContent(long earlier, long later) -> checkSameContent(earlier, later);
    };
  }

  private Done checkSameContent(long earlier, long later) {
    if (!directory.repeatedWrites.haveSameContent(earlier, later)) {
      throw new RefusedException(Reason.CONDITION_FAILED, "the content may have changed");
    }
    return new Done();
  }

  private Found lookup(Lookup query) {
    BucketState.Stored object = directory.bucket(query.bucket()).objects.get(query.key());
    if (object == null) {
      throw RefusedException.noSuchKey(query.key());
    }
    long from = query.from() < 0 ? object.entry().size() + query.from() : query.from();
    return new Found(locate(object, from, query.to()));
  }

  private Found lookupPart(LookupPart query) {
    BucketState.Part part =
        directory
            .bucket(query.bucket())
            .upload(query.key(), query.upload())
            .parts
            .get(query.number());
    if (part == null || !part.entry().etag().equals(query.etag())) {
      throw RefusedException.invalidPart(query.number());
    }
    var entry =
        new ObjectEntry(
            query.key(),
            0,
            part.entry().size(),
            query.etag(),
            part.entry().modifiedMillis(),
            List.of(),
            query.upload());
    return new Found(locate(new BucketState.Stored(entry, part.chunks()), 0, Long.MAX_VALUE));
  }

  private LocatedObject locate(BucketState.Stored object, long from, long to) {
    var chunks = new ArrayList<ChunkLocation>();
    long skipped = 0;
    long position = 0;
    for (int i = 0; i < object.chunks().size() && position < to; i++) {
      ChunkLocation chunk = directory.chunks.locationOf(object.chunks().get(i));
      position += chunk.length();
      if (position <= from) {
        skipped = position;
      } else {
        chunks.add(chunk);
      }
    }
    return new LocatedObject(object.entry(), skipped, chunks);
  }

  private ObjectPage listObjects(ListObjects query) {
    NavigableMap<String, BucketState.Stored> all = directory.bucket(query.bucket()).objects;
    var objects = new ArrayList<LocatedObject>();
    var prefixes = new ArrayList<String>();
    int chunks = 0;
    String last = "";
    var next =
        ObjectNames.ORDER.compare(query.after(), query.prefix()) < 0
            ? all.ceilingEntry(query.prefix())
            : all.higherEntry(query.after());
    while (next != null && next.getKey().startsWith(query.prefix())) {
      String key = next.getKey();
      int end =
          query.delimiter().isEmpty()
              ? -1
              : key.indexOf(query.delimiter(), query.prefix().length());
      String name = end < 0 ? key : key.substring(0, end + query.delimiter().length());
      if (ObjectNames.ORDER.compare(name, query.after()) > 0) {
        if (objects.size() + prefixes.size() >= query.limit() || chunks >= MAX_CHUNKS_PER_PAGE) {
          return new ObjectPage(objects, prefixes, last);
        }
        last = name;
        if (end < 0) {
          objects.add(locate(next.getValue(), 0, query.withChunks() ? Long.MAX_VALUE : 0));
          chunks += objects.getLast().chunks().size();
        } else {
          prefixes.add(name);
        }
      }
      next = all.higherEntry(end < 0 ? key : name + HIGHEST);
    }
    return new ObjectPage(objects, prefixes, "");
  }

  private UploadPage listUploads(ListUploads query) {
    int limit = Math.max(0, query.limit());
    var after =
        ObjectNames.ORDER.compare(query.afterKey(), query.prefix()) < 0
            ? new BucketState.UploadKey(query.prefix(), 0)
            : new BucketState.UploadKey(query.afterKey(), query.afterUpload());
    List<UploadEntry> found =
        directory.bucket(query.bucket()).uploads.tailMap(after, false).values().stream()
            .map(each -> each.entry)
            .takeWhile(each -> each.key().startsWith(query.prefix()))
            .limit(limit + 1L)
            .toList();
    return new UploadPage(found.stream().limit(limit).toList(), found.size() > limit);
  }

  private PartPage listParts(ListParts query) {
    BucketState.Upload upload =
        directory.bucket(query.bucket()).upload(query.key(), query.upload());
    Collection<BucketState.Part> rest = upload.parts.tailMap(query.after(), false).values();
    return new PartPage(
        rest.stream().limit(Math.max(0, query.limit())).map(BucketState.Part::entry).toList(),
        rest.size() > query.limit());
  }

  private Users findUsers(FindUsers query) {
    Set<Long> serials = query.chunks().stream().map(ChunkId::serial).collect(Collectors.toSet());
    return new Users(
        directory.buckets.values().stream()
            .flatMap(each -> usersIn(each, serials).map(key -> each.entry.name() + "/" + key))
            .limit(Math.max(0, query.limit()))
            .toList());
  }

  private static Stream<String> usersIn(BucketState bucket, Set<Long> serials) {
    return Stream.concat(
        bucket.objects.values().stream()
            .filter(each -> !Collections.disjoint(serials, each.chunks()))
            .map(each -> each.entry().key()),
        bucket.uploads.values().stream()
            .filter(each ->
                each.parts.values().stream()
                    .anyMatch(part -> !Collections.disjoint(serials, part.chunks())))
            .map(each -> each.entry.key() + " (incomplete upload)"));
  }

  private Summary summarize() {
    Collection<BucketState> buckets = directory.buckets.values();
    return new Summary(
        buckets.size(),
        buckets.stream().mapToLong(each -> each.objects.size()).sum(),
        buckets.stream().mapToLong(BucketState::bytes).sum(),
        directory.heapBytes(),
        directory.chunks.groups());
  }
}
