package io.cusinart.files.internal.s3;

import io.cusinart.files.internal.directory.DirectoryCommand.Content;
import io.cusinart.files.internal.directory.DirectoryCommand.Delete;
import io.cusinart.files.internal.directory.LocatedObject;
import io.cusinart.files.internal.directory.ObjectEntry;
import io.cusinart.files.internal.directory.ObjectNames;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import io.cusinart.files.internal.directory.WriteCondition;
import io.cusinart.files.internal.objects.ContentWriter;
import io.cusinart.files.internal.objects.FileStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The operations that write, copy and delete whole objects. */
record WriteOperations(FileStore store) {

  static final long MAX_PUT_BYTES = 5L << 30;

  private static final int MAX_DELETED_KEYS = 1_000;

  void put(S3Call call) {
    WriteCondition condition = Preconditions.ofWrite(call.request());
    if (call.request().headers().containsKey(CopySource.HEADER)) {
      copy(call, condition);
      return;
    }
    List<ObjectEntry.Header> headers = StoredHeaders.of(call.request());
    if (call.request().expectsContinue()) {
      new BucketOperations(store).requireBucket(call);
    }
    receive(
        store,
        call,
        content -> store.commit(call.bucket(), call.key(), content, headers, condition));
  }

  /** Stores a body, commits it if it passes all checks, and replies with its ETag. */
  static void receive(FileStore store, S3Call call, Consumer<Content> command) {
    if (!call.body().hasDigestOfNoBytes()) {
      call.reply().requireFramedBody();
    }
    String etag;
    try (ContentWriter writer = store.write(call.bucket())) {
      writer.setBlockBytes(call.reply().blockBytes());
      call.body().transfer(writer::write, MAX_PUT_BYTES);
      etag =
          writer.commit(content -> {
            call.body().checkMd5(content.etag());
            command.accept(content);
            return content.etag();
          });
    }
    call.body()
        .checksums()
        .forEach(
            (algorithm, value) -> call.reply().header(StatedChecksum.PREFIX + algorithm, value));
    call.reply().header("ETag", Preconditions.quote(etag)).send(200);
  }

  private void copy(S3Call call, WriteCondition condition) {
    String directive = call.request().headers().getOrDefault("x-amz-metadata-directive", "COPY");
    if (!directive.equals("COPY") && !directive.equals("REPLACE")) {
      throw S3Exception.invalid("x-amz-metadata-directive must be COPY or REPLACE");
    }
    CopySource source = CopySource.find(store, call.request(), ByteRange.ALL);
    ObjectEntry from = source.object().entry();
    List<ObjectEntry.Header> headers =
        directive.equals("COPY") ? from.headers() : StoredHeaders.of(call.request());
    ObjectEntry copied;
    if (source.bucket().equals(call.bucket())) {
      copied = share(call, source.object(), headers, condition);
    } else {
      try (ContentWriter writer = store.write(call.bucket())) {
        source.copyTo(writer, store, ByteRange.ALL.within(from.size()));
        copied =
            writer.commit(
                content -> store.commit(call.bucket(), call.key(), content, headers, condition));
      }
    }
    call.reply()
        .send(
            new XmlDocument("CopyObjectResult")
                .add("LastModified", HttpDates.forXml(copied.modifiedMillis()))
                .add("ETag", Preconditions.quote(copied.etag())));
  }

  /** Copies by referring to the same chunks. A copy onto itself must not undo a newer write. */
  private ObjectEntry share(
      S3Call call, LocatedObject source, List<ObjectEntry.Header> headers, WriteCondition asked) {
    store.requireDirectorySpace();
    boolean guarded = source.entry().key().equals(call.key()) && asked.version() < 0;
    WriteCondition condition =
        guarded ? new WriteCondition(asked.etags(), source.entry().version()) : asked;
    var content = new Content(source.entry().etag(), source.chunks());
    try {
      return store.commit(call.bucket(), call.key(), content, headers, condition);
    } catch (RefusedException refused) {
      if (refused.reason() == Reason.CONDITION_FAILED && asked.equals(WriteCondition.NONE)) {
        throw new S3Exception(
            503, "ServiceUnavailable", "the object has changed during the copy; repeat it");
      }
      throw refused;
    }
  }

  void delete(S3Call call) {
    WriteCondition condition = Preconditions.ofWrite(call.request());
    store.execute(call.bucket(), new Delete(call.bucket(), List.of(call.key()), condition));
    call.reply().send(204);
  }

  void deleteMany(S3Call call) {
    XmlRequest xml =
        XmlRequest.parse(call.body().readXml(true), "Delete", "Object", MAX_DELETED_KEYS);
    if (!Set.of("Quiet").containsAll(xml.fields().keySet())) {
      throw XmlRequest.malformed("Delete may have only the elements Object and Quiet");
    }
    var keys = new ArrayList<String>();
    for (Map<String, String> each : xml.items()) {
      if (!Set.of("Key", "VersionId").containsAll(each.keySet())) {
        throw S3Exception.notImplemented("conditions in DeleteObjects");
      }
      S3Router.checkVersion(each.getOrDefault("VersionId", "null"));
      keys.add(each.getOrDefault("Key", ""));
      ObjectNames.checkKey(keys.getLast());
    }
    store.execute(call.bucket(), new Delete(call.bucket(), keys, WriteCondition.NONE));
    var result = new XmlDocument("DeleteResult");
    if (!xml.fields().getOrDefault("Quiet", "").strip().equals("true")) {
      keys.forEach(each -> result.begin("Deleted").add("Key", each).end());
    }
    call.reply().send(result);
  }
}
