package io.cusinart.files.internal.s3;

import io.cusinart.files.internal.directory.LocatedObject;
import io.cusinart.files.internal.directory.ObjectEntry;
import io.cusinart.files.internal.objects.ContentReader;
import io.cusinart.files.internal.objects.FileStore;
import java.util.Optional;

/** The operations that read an object. */
record ReadOperations(FileStore store) {

  /** Answers GET and HEAD. */
  void get(S3Call call) {
    S3Request request = call.request();
    if (request.number("partNumber", 1) != 1) {
      throw new S3Exception(
          416, "InvalidPartNumber", "objects are served as one part; use a range");
    }
    boolean head = request.method().equals("HEAD");
    Optional<ByteRange> asked = ByteRange.parse(request.header("range"));
    ByteRange needed =
        asked.filter(_ -> request.header("if-range").isEmpty()).orElse(ByteRange.ALL);
    LocatedObject object =
        store.lookup(call.bucket(), call.key(), needed.from(), head ? 0 : needed.to());
    ObjectEntry entry = object.entry();
    S3Exchange reply = call.reply();
    reply.header("ETag", Preconditions.quote(entry.etag()));
    reply.header("Last-Modified", HttpDates.forHeader(entry.modifiedMillis()));
    if (!Preconditions.checkRead(request, "", entry)) {
      reply.send(304);
      return;
    }
    boolean partial = asked.isPresent() && Preconditions.allowsRange(request, entry);
    ByteRange range = (partial ? asked.orElseThrow() : ByteRange.ALL).within(entry.size());
    if (partial && range.length() == 0) {
      throw ByteRange.unsatisfiable(entry.size());
    } else if (partial) {
      reply.header(
          "Content-Range", "bytes %s-%s/%s".formatted(range.from(), range.to() - 1, entry.size()));
    }
    addHeaders(call, entry);
    reply.begin(partial ? 206 : 200, range.length());
    sendContent(object, head ? new ByteRange(0, 0) : range, reply);
  }

  private static void addHeaders(S3Call call, ObjectEntry entry) {
    S3Exchange reply = call.reply();
    reply.header("Accept-Ranges", "bytes").header("content-type", "binary/octet-stream");
    entry.headers().forEach(each -> reply.header(each.name(), each.value()));
    for (String name : StoredHeaders.STANDARD) {
      String parameter = "response-" + name;
      if (call.request().has(parameter)) {
        reply.header(name, UriCoding.toHeaderValue(parameter, call.request().parameter(parameter)));
      }
    }
  }

  /** The status line leaves with the first block, so that an early failure is still an error. */
  private void sendContent(LocatedObject object, ByteRange range, S3Exchange reply) {
    try (ContentReader reader = store.read(object, range.from(), range.to())) {
      reader.setBlockBytes(reply.blockBytes());
      byte[] block = reader.nextBlock();
      for (long left = range.length(); block.length < left; block = reader.nextBlock()) {
        if (block.length == 0) {
          throw new IllegalStateException("the chunks of an object are shorter than it");
        }
        reply.write(block);
        left -= block.length;
      }
      reply.end(block);
    }
  }

  void tagging(S3Call call) {
    var _ = store.lookup(call.bucket(), call.key(), 0, 0);
    call.reply().send(new XmlDocument("Tagging").begin("TagSet"));
  }
}
