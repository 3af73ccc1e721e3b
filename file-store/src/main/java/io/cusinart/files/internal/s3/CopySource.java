package io.cusinart.files.internal.s3;

import io.cusinart.files.internal.directory.LocatedObject;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import io.cusinart.files.internal.objects.ContentReader;
import io.cusinart.files.internal.objects.ContentWriter;
import io.cusinart.files.internal.objects.FileStore;

/** The object that a request copies, from its header {@code x-amz-copy-source}. Immutable. */
record CopySource(String bucket, LocatedObject object) {

  static final String HEADER = "x-amz-copy-source";

  private static final String PLUS_HINT = "; + is a space in " + HEADER + ", so send a plus as %2B";

  /** Finds the object with the chunks of a range, and checks the conditions on it. */
  static CopySource find(FileStore store, S3Request request, ByteRange range) {
    String[] pathAndQuery = request.header(HEADER).split("\\?", 2);
    if (pathAndQuery.length > 1) {
      S3Router.checkVersion(S3Request.parseQuery(pathAndQuery[1]).getOrDefault("versionId", ""));
    }
    // As in S3, a plus is a space here, although it is a plus in the path of a request.
    String[] names = splitNames(pathAndQuery[0].replace('+', ' '));
    LocatedObject object =
        store
            .find(names[0], names[1], range.from(), range.to())
            .orElseThrow(() -> notFound(names[1], pathAndQuery[0]));
    if (!Preconditions.checkRead(request, HEADER + "-", object.entry())) {
      throw S3Exception.preconditionFailed();
    }
    return new CopySource(names[0], object);
  }

  private static String[] splitNames(String encoded) {
    String[] names = UriCoding.decode(encoded).replaceFirst("^/", "").split("/", 2);
    if (names.length < 2) {
      throw S3Exception.invalid(HEADER + " must be BUCKET/KEY");
    }
    return names;
  }

  private static RefusedException notFound(String key, String encoded) {
    String text = RefusedException.noSuchKey(key).text();
    return new RefusedException(
        Reason.NO_SUCH_KEY, encoded.contains("+") ? text + PLUS_HINT : text);
  }

  /** Writes a range to new chunks. */
  void copyTo(ContentWriter writer, FileStore store, ByteRange range) {
    if (range.length() > WriteOperations.MAX_PUT_BYTES) {
      throw new S3Exception(
          400, "InvalidRequest", "a copy has at most 5 GiB; copy a larger object in parts");
    }
    try (ContentReader reader = store.read(object, range.from(), range.to())) {
      reader.copyTo(writer);
    }
  }
}
