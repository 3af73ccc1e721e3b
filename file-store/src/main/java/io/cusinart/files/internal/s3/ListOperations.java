package io.cusinart.files.internal.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.files.internal.directory.DirectoryQuery.ListObjects;
import io.cusinart.files.internal.directory.DirectoryQuery.ListUploads;
import io.cusinart.files.internal.directory.DirectoryReply.ObjectPage;
import io.cusinart.files.internal.directory.DirectoryReply.UploadEntry;
import io.cusinart.files.internal.directory.DirectoryReply.UploadPage;
import io.cusinart.files.internal.directory.LocatedObject;
import io.cusinart.files.internal.directory.ObjectEntry;
import io.cusinart.files.internal.objects.FileStore;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashSet;

/** The listings of objects and of uploads. */
record ListOperations(FileStore store) {

  static final int MAX_PAGE = 1_000;

  void objectsV1(S3Call call) {
    S3Request request = call.request();
    ObjectPage page = page(call, request.parameter("marker"));
    XmlDocument xml =
        head("ListBucketResult", request, page)
            .add("Marker", encode(request, request.parameter("marker")))
            .addUnlessEmpty("NextMarker", encode(request, page.next()));
    page.objects()
        .forEach(each -> addObject(xml.begin("Contents"), request, each).addAccount("Owner").end());
    call.reply().send(addPrefixes(xml, request, page.prefixes()));
  }

  void objectsV2(S3Call call) {
    S3Request request = call.request();
    String token = request.parameter("continuation-token");
    ObjectPage page = page(call, token.isEmpty() ? request.parameter("start-after") : keyOf(token));
    XmlDocument xml =
        head("ListBucketResult", request, page)
            .add("KeyCount", page.objects().size() + page.prefixes().size())
            .addUnlessEmpty("StartAfter", encode(request, request.parameter("start-after")))
            .addUnlessEmpty("ContinuationToken", token)
            .addUnlessEmpty(
                "NextContinuationToken",
                Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(page.next().getBytes(UTF_8)));
    for (LocatedObject each : page.objects()) {
      addObject(xml.begin("Contents"), request, each);
      (request.parameter("fetch-owner").equals("true") ? xml.addAccount("Owner") : xml).end();
    }
    call.reply().send(addPrefixes(xml, request, page.prefixes()));
  }

  private static String keyOf(String token) {
    try {
      return new String(Base64.getUrlDecoder().decode(token), UTF_8);
    } catch (IllegalArgumentException _) {
      throw S3Exception.invalid("continuation-token is not one that a listing has returned");
    }
  }

  void versions(S3Call call) {
    S3Request request = call.request();
    ObjectPage page = page(call, request.parameter("key-marker"));
    XmlDocument xml =
        head("ListVersionsResult", request, page)
            .add("KeyMarker", encode(request, request.parameter("key-marker")))
            .add("VersionIdMarker", request.parameter("version-id-marker"))
            .addUnlessEmpty("NextKeyMarker", encode(request, page.next()))
            .addUnlessEmpty("NextVersionIdMarker", page.next().isEmpty() ? "" : "null");
    for (LocatedObject each : page.objects()) {
      addObject(xml.begin("Version"), request, each)
          .add("VersionId", "null")
          .add("IsLatest", true)
          .end();
    }
    call.reply().send(addPrefixes(xml, request, page.prefixes()));
  }

  private ObjectPage page(S3Call call, String after) {
    S3Request request = call.request();
    String delimiter = request.parameter("delimiter");
    var query =
        new ListObjects(
            call.bucket(),
            request.parameter("prefix"),
            delimiter,
            after,
            limit(request, "max-keys"),
            false);
    return store.query(call.bucket(), query, ObjectPage.class);
  }

  static int limit(S3Request request, String parameter) {
    return Math.min(MAX_PAGE, request.number(parameter, MAX_PAGE));
  }

  private static XmlDocument head(String root, S3Request request, ObjectPage page) {
    return addSelection(new XmlDocument(root).add("Name", request.bucket()), request)
        .add("MaxKeys", limit(request, "max-keys"))
        .add("IsTruncated", !page.next().isEmpty());
  }

  private static XmlDocument addSelection(XmlDocument xml, S3Request request) {
    String encoding = request.parameter("encoding-type");
    if (!encoding.isEmpty() && !encoding.equals("url")) {
      throw S3Exception.invalid(
          "encoding-type must be url but is [%s]".formatted(S3Exception.shown(encoding)));
    }
    return xml.add("Prefix", encode(request, request.parameter("prefix")))
        .addUnlessEmpty("Delimiter", encode(request, request.parameter("delimiter")))
        .addUnlessEmpty("EncodingType", encoding);
  }

  private static XmlDocument addObject(XmlDocument xml, S3Request request, LocatedObject object) {
    ObjectEntry entry = object.entry();
    return xml.add("Key", encode(request, entry.key()))
        .add("LastModified", HttpDates.forXml(entry.modifiedMillis()))
        .add("ETag", Preconditions.quote(entry.etag()))
        .add("Size", entry.size())
        .add("StorageClass", "STANDARD");
  }

  private static XmlDocument addPrefixes(
      XmlDocument xml, S3Request request, Collection<String> prefixes) {
    prefixes.forEach(
        each -> xml.begin("CommonPrefixes").add("Prefix", encode(request, each)).end());
    return xml;
  }

  private static String encode(S3Request request, String key) {
    return request.parameter("encoding-type").isEmpty() ? key : UriCoding.encodePath(key);
  }

  void uploads(S3Call call) {
    S3Request request = call.request();
    String afterKey = request.parameter("key-marker");
    String afterId = request.parameter("upload-id-marker");
    long afterUpload = afterId.isEmpty() ? Long.MAX_VALUE : MultipartOperations.parseId(afterId);
    int limit = limit(request, "max-uploads");
    var query =
        new ListUploads(call.bucket(), request.parameter("prefix"), afterKey, afterUpload, limit);
    UploadPage page = store.query(call.bucket(), query, UploadPage.class);
    XmlDocument xml =
        addSelection(
                new XmlDocument("ListMultipartUploadsResult").add("Bucket", call.bucket()), request)
            .add("KeyMarker", encode(request, afterKey))
            .add("UploadIdMarker", afterId)
            .add("MaxUploads", limit)
            .add("IsTruncated", page.truncated() && limit > 0);
    if (!page.uploads().isEmpty()) {
      xml.add("NextKeyMarker", encode(request, page.uploads().getLast().key()))
          .add("NextUploadIdMarker", MultipartOperations.formatId(page.uploads().getLast().id()));
    }
    var prefixes = new LinkedHashSet<String>();
    String delimiter = request.parameter("delimiter");
    for (UploadEntry each : page.uploads()) {
      int end = delimiter.isEmpty() ? -1 : each.key().indexOf(delimiter, query.prefix().length());
      if (end < 0) {
        addUpload(xml, request, each);
      } else {
        prefixes.add(each.key().substring(0, end + delimiter.length()));
      }
    }
    prefixes.removeIf(afterKey::startsWith); // The page before has listed it.
    call.reply().send(addPrefixes(xml, request, prefixes));
  }

  private static void addUpload(XmlDocument xml, S3Request request, UploadEntry upload) {
    xml.begin("Upload")
        .add("Key", encode(request, upload.key()))
        .add("UploadId", MultipartOperations.formatId(upload.id()))
        .addAccount("Initiator")
        .addAccount("Owner")
        .add("StorageClass", "STANDARD")
        .add("Initiated", HttpDates.forXml(upload.createdMillis()))
        .end();
  }
}
