package io.cusinart.files.internal.s3;

import io.cusinart.files.internal.directory.DirectoryCommand.DeleteBucket;
import io.cusinart.files.internal.directory.DirectoryQuery.ListObjects;
import io.cusinart.files.internal.directory.DirectoryReply.BucketEntry;
import io.cusinart.files.internal.directory.DirectoryReply.ObjectPage;
import io.cusinart.files.internal.objects.FileStore;
import java.util.List;

/** The operations on buckets. */
record BucketOperations(FileStore store) {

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
    var _ = call.body().readXml(true); // It names a region, and any is accepted.
    store.createBucket(call.bucket());
    call.reply().header("Location", "/" + call.bucket()).send(200);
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

  private void requireBucket(S3Call call) {
    var query = new ListObjects(call.bucket(), "", "", "", 0, false);
    var _ = store.query(call.bucket(), query, ObjectPage.class);
  }
}
