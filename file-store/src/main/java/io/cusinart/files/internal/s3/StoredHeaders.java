package io.cusinart.files.internal.s3;

import io.cusinart.files.internal.directory.ObjectEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The headers of a request that are stored with its object. */
final class StoredHeaders {

  static final List<String> STANDARD =
      List.of(
          "cache-control",
          "content-disposition",
          "content-encoding",
          "content-language",
          "content-type",
          "expires");

  private static final String METADATA = "x-amz-meta-";
  private static final int MAX_METADATA_BYTES = 2_048;

  private StoredHeaders() {}

  static List<ObjectEntry.Header> of(S3Request request) {
    var stored = new ArrayList<ObjectEntry.Header>();
    int metadataBytes = 0;
    for (var each : request.headers().entrySet()) {
      String name = each.getKey();
      String value =
          name.equals("content-encoding") ? withoutFraming(each.getValue()) : each.getValue();
      if (name.startsWith(METADATA)) {
        metadataBytes += name.length() - METADATA.length() + value.length();
        stored.add(new ObjectEntry.Header(name, value));
      } else if (STANDARD.contains(name) && !value.isEmpty()) {
        stored.add(new ObjectEntry.Header(name, value));
      }
    }
    if (metadataBytes > MAX_METADATA_BYTES) {
      throw new S3Exception(
          400,
          "MetadataTooLarge",
          "the metadata has %s bytes, and the limit is %s; put it into the object"
              .formatted(metadataBytes, MAX_METADATA_BYTES));
    }
    return stored;
  }

  private static String withoutFraming(String encodings) {
    return Stream.of(encodings.split(",", -1))
        .filter(each -> !each.strip().equalsIgnoreCase("aws-chunked"))
        .collect(Collectors.joining(","))
        .strip();
  }
}
