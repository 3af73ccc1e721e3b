package io.cusinart.files.internal.s3;

import io.cusinart.files.internal.directory.DirectoryCommand.Abort;
import io.cusinart.files.internal.directory.DirectoryCommand.BeginUpload;
import io.cusinart.files.internal.directory.DirectoryCommand.Complete;
import io.cusinart.files.internal.directory.DirectoryCommand.Content;
import io.cusinart.files.internal.directory.DirectoryCommand.PartChoice;
import io.cusinart.files.internal.directory.DirectoryQuery.ListParts;
import io.cusinart.files.internal.directory.DirectoryReply.Begun;
import io.cusinart.files.internal.directory.DirectoryReply.Found;
import io.cusinart.files.internal.directory.DirectoryReply.PartEntry;
import io.cusinart.files.internal.directory.DirectoryReply.PartPage;
import io.cusinart.files.internal.directory.ObjectEntry;
import io.cusinart.files.internal.directory.WriteCondition;
import io.cusinart.files.internal.objects.ContentWriter;
import io.cusinart.files.internal.objects.FileStore;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The operations of multipart uploads. */
record MultipartOperations(FileStore store) {

  private static final int MAX_PARTS = 10_000;
  private static final int MAX_ETAG_CHARS = 64;

  static String formatId(long id) {
    return HexFormat.of().toHexDigits(id);
  }

  /** Returns the number of an upload, or 0, which none has, for any other text. */
  static long parseId(String text) {
    return text.matches("[0-9a-f]{16}") ? HexFormat.fromHexDigitsToLong(text) : 0;
  }

  private static long uploadOf(S3Call call) {
    return parseId(call.request().parameter("uploadId"));
  }

  private UploadParts partsOf(S3Call call) {
    return new UploadParts(store, call.bucket(), call.key(), uploadOf(call));
  }

  /** Leaves out a key that XML cannot carry, so that the client can still parse the reply. */
  private static XmlDocument result(String root, S3Call call) {
    boolean legal = call.key().chars().allMatch(each -> each >= ' ' && each < 0xFFFE);
    return new XmlDocument(root)
        .add("Bucket", call.bucket())
        .addUnlessEmpty("Key", legal ? call.key() : "");
  }

  void begin(S3Call call) {
    store.requireDirectorySpace();
    var command =
        new BeginUpload(call.bucket(), call.key(), StoredHeaders.of(call.request()), store.now());
    long upload = store.execute(call.bucket(), command, Begun.class).upload();
    call.reply()
        .send(result("InitiateMultipartUploadResult", call).add("UploadId", formatId(upload)));
  }

  void putPart(S3Call call) {
    int number = call.request().number("partNumber", 0);
    if (number < 1 || number > MAX_PARTS) {
      throw S3Exception.invalid(
          "partNumber must be 1 to %s but is %s".formatted(MAX_PARTS, number));
    }
    // Without this check, an unknown upload would be noticed only after up to 5 GiB.
    var query = new ListParts(call.bucket(), call.key(), uploadOf(call), 0, 0);
    var _ = store.query(call.bucket(), query, PartPage.class);
    Consumer<Content> command =
        content -> partsOf(call).commit(number, content, call.body().checksums());
    if (call.request().headers().containsKey(CopySource.HEADER)) {
      copyPart(call, command);
    } else {
      WriteOperations.receive(store, call, command);
    }
  }

  private void copyPart(S3Call call, Consumer<Content> command) {
    String header = call.request().header(CopySource.HEADER + "-range");
    ByteRange asked =
        header.isEmpty()
            ? ByteRange.ALL
            : ByteRange.parse(header)
                .orElseThrow(
                    () -> S3Exception.invalid("the range of a copy must be bytes=FIRST-LAST"));
    CopySource source = CopySource.find(store, call.request(), asked);
    ByteRange range = asked.within(source.object().entry().size());
    if (!header.isEmpty() && !range.equals(asked)) {
      throw ByteRange.unsatisfiable(source.object().entry().size());
    }
    String etag;
    try (ContentWriter writer = store.write(call.bucket())) {
      source.copyTo(writer, store, range);
      etag =
          writer.commit(content -> {
            command.accept(content);
            return content.etag();
          });
    }
    call.reply()
        .send(
            new XmlDocument("CopyPartResult")
                .add("LastModified", HttpDates.forXml(store.now()))
                .add("ETag", Preconditions.quote(etag)));
  }

  void complete(S3Call call) {
    WriteCondition condition = Preconditions.ofWrite(call.request());
    XmlRequest document =
        XmlRequest.parse(call.body().readXml(false), "CompleteMultipartUpload", "Part", MAX_PARTS);
    List<PartChoice> parts = document.items().stream().map(MultipartOperations::choiceOf).toList();
    var claims = new ObjectClaims(call.request(), document);
    // The directory refuses parts that are out of order, and its error is the more helpful one.
    Optional<List<StoredBytes>> stored =
        claims.isEmpty() || !isAscending(parts) ? Optional.empty() : partsOf(call).find(parts);
    stored.ifPresent(claims::verify);
    var command =
        new Complete(call.bucket(), call.key(), uploadOf(call), parts, condition, store.now());
    ObjectEntry entry = store.execute(call.bucket(), command, Found.class).object().entry();
    if (stored.isEmpty()) {
      // Either there are no claims, or the command has only repeated an earlier one.
      claims.verifyRepeated(partsOf(call).bytesOf(entry));
    }
    call.reply()
        .send(
            result("CompleteMultipartUploadResult", call)
                .add("Location", "/" + call.bucket() + "/" + UriCoding.encodePath(call.key()))
                .add("ETag", Preconditions.quote(entry.etag())));
  }

  private static boolean isAscending(List<PartChoice> parts) {
    return IntStream.range(1, parts.size())
        .allMatch(i -> parts.get(i - 1).number() < parts.get(i).number());
  }

  private static PartChoice choiceOf(Map<String, String> part) {
    String number = part.getOrDefault("PartNumber", "").strip();
    String etag = Preconditions.unquote(part.getOrDefault("ETag", ""));
    if (!number.matches("[0-9]{1,5}") || etag.length() > MAX_ETAG_CHARS) {
      throw XmlRequest.malformed(
          "each Part needs a PartNumber and the ETag that its upload has returned");
    }
    return new PartChoice(Integer.parseInt(number), etag);
  }

  void abort(S3Call call) {
    store.execute(call.bucket(), new Abort(call.bucket(), call.key(), uploadOf(call)));
    call.reply().send(204);
  }

  void listParts(S3Call call) {
    int after = call.request().number("part-number-marker", 0);
    int limit = ListOperations.limit(call.request(), "max-parts");
    var query = new ListParts(call.bucket(), call.key(), uploadOf(call), after, limit);
    PartPage page = store.query(call.bucket(), query, PartPage.class);
    XmlDocument xml =
        result("ListPartsResult", call)
            .add("UploadId", formatId(query.upload()))
            .addAccount("Initiator")
            .addAccount("Owner")
            .add("StorageClass", "STANDARD")
            .add("PartNumberMarker", after)
            .add(
                "NextPartNumberMarker",
                page.parts().isEmpty() ? after : page.parts().getLast().number())
            .add("MaxParts", limit)
            .add("IsTruncated", page.truncated() && limit > 0);
    for (PartEntry each : page.parts()) {
      xml.begin("Part")
          .add("PartNumber", each.number())
          .add("LastModified", HttpDates.forXml(each.modifiedMillis()))
          .add("ETag", Preconditions.quote(each.etag()))
          .add("Size", each.size())
          .end();
    }
    call.reply().send(xml);
  }
}
