package io.cusinart.files.internal.s3;

import io.cusinart.files.internal.directory.DirectoryCommand.DeleteBucket;
import io.cusinart.files.internal.directory.DirectoryQuery.ListObjects;
import io.cusinart.files.internal.directory.DirectoryReply.BucketEntry;
import io.cusinart.files.internal.directory.DirectoryReply.ObjectPage;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import io.cusinart.files.internal.objects.FileStore;
import java.util.List;

/** The operations on buckets. */
record BucketOperations(FileStore store) {

  private static final int MAX_CONFIGURATION_BYTES = 64 << 10;

  void list(S3Call call) {
    S3Request request = call.request();
    int limit = Math.max(1, request.number("max-buckets", Integer.MAX_VALUE));
    List<BucketEntry> found =
        store.buckets().stream()
            .filter(each -> each.name().startsWith(request.parameter("prefix")))
            .filter(each -> each.name().compareTo(request.parameter("continuation-token")) > 0)
            .toList();
    var xml = new XmlDocument("ListAllMyBucketsResult").addAccount("Owner").begin("Buckets");
    found.stream()
        .limit(limit)
        .forEach(each ->
            xml.begin("Bucket")
                .add("Name", each.name())
                .add("CreationDate", HttpDates.forXml(each.createdMillis()))
                .end());
    String next = found.size() > limit ? found.get(limit - 1).name() : "";
    call.reply().send(xml.end().addUnlessEmpty("ContinuationToken", next));
  }

  void create(S3Call call) {
    if (isMeantForObject(call)) {
      throw new S3Exception(
          400,
          "InvalidRequest",
          "the request has an object but no key, so it would create the bucket [%s]; nothing was stored"
              .formatted(S3Exception.shown(call.bucket())));
    }
    store.createBucket(call.bucket());
    call.reply().header("Location", "/" + call.bucket()).send(200);
  }

  /** Reads the body, which may name a region; any is accepted. */
  private static boolean isMeantForObject(S3Call call) {
    if (call.request().parameter("x-id").endsWith("Object")
        || call.body().isDeclaredLargerThan(MAX_CONFIGURATION_BYTES)) {
      return true;
    }
    byte[] body = call.body().readXml(true);
    return body.length > 0
        && XmlRequest.findRoot(body).filter(root -> root.startsWith("CreateBucket")).isEmpty();
  }

  void delete(S3Call call) {
    store.execute(call.bucket(), new DeleteBucket(call.bucket()));
    call.reply().send(204);
  }

  void head(S3Call call) {
    requireBucket(call);
    call.reply().send(200);
  }

  void location(S3Call call) {
    requireBucket(call);
    call.reply().send(new XmlDocument("LocationConstraint"));
  }

  void versioning(S3Call call) {
    requireBucket(call);
    call.reply().send(new XmlDocument("VersioningConfiguration"));
  }

  void tagging(S3Call call) {
    requireBucket(call);
    call.reply().send(new XmlDocument("Tagging").begin("TagSet"));
  }

  void requireBucket(S3Call call) {
    requireBucket(call.bucket());
  }

  private void requireBucket(String name) {
    var _ = store.query(name, new ListObjects(name, "", "", "", 0, false), ObjectPage.class);
  }

  boolean exists(String name) {
    try {
      requireBucket(name);
      return true;
    } catch (RefusedException refused) {
      if (refused.reason() == Reason.NO_SUCH_BUCKET) {
        return false;
      }
      throw refused;
    }
  }
}
