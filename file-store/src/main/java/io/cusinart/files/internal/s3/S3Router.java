package io.cusinart.files.internal.s3;

import io.cusinart.files.internal.directory.ObjectNames;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.objects.FileStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Selects the operation of a request. Each operation lists the parameters that it understands, and
 * any other is answered with 501, so that an unknown subresource is never a plain put or delete. A
 * write is also refused if it has a body or a header that it would ignore although its sender
 * expects an effect on the data.
 */
final class S3Router {

  private static final Set<String> ALWAYS_ALLOWED =
      Set.of("x-id", "AWSAccessKeyId", "Expires", "Signature");

  /** Beginnings of the headers of features that would silently be missing if they were ignored. */
  private static final List<String> UNSUPPORTED_HEADERS =
      List.of(
          "x-amz-server-side-encryption",
          "x-amz-copy-source-server-side-encryption",
          "x-amz-object-lock-",
          "x-amz-grant-",
          "x-amz-if-match-",
          "x-amz-rename-",
          "x-amz-website-redirect-location",
          "x-amz-write-offset-bytes",
          "content-range");

  /** The errors that a virtual-hosted request causes if it is read as path style. */
  private static final Set<String> ADDRESS_ERRORS =
      Set.of(
          "NoSuchBucket",
          "InvalidBucketName",
          "InvalidRequest",
          "InvalidURI",
          "MalformedXML",
          "NotImplemented");

  private static final List<String> BUCKET_LISTING =
      List.of("prefix", "max-buckets", "continuation-token");
  private static final String LISTING = "prefix delimiter encoding-type max-keys ";
  private static final String READING =
      "versionId partNumber response-cache-control response-content-disposition"
          + " response-content-encoding response-content-language response-content-type"
          + " response-expires";

  /** The part of the store that a path names. */
  private enum Level {
    SERVICE,
    BUCKET,
    OBJECT
  }

  /**
   * An operation.
   *
   * @param selector the parameter that selects it; empty for the plain operation, which comes last
   */
  private record Route(
      Level level,
      String method,
      String selector,
      List<String> parameters,
      Consumer<S3Call> operation) {}

  private final List<Route> routes = new ArrayList<>();
  private final VirtualHosts hosts;

  /** Creates the router of a store whose buckets have host names below these domains. */
  S3Router(FileStore store, List<String> domains) {
    var buckets = new BucketOperations(store);
    this.hosts = new VirtualHosts(domains, buckets::exists);
    var lists = new ListOperations(store);
    var reads = new ReadOperations(store);
    var writes = new WriteOperations(store);
    var uploads = new MultipartOperations(store);
    add(Level.SERVICE, "GET", "", String.join(" ", BUCKET_LISTING), buckets::list);
    add(Level.BUCKET, "GET", "location", "", buckets::location);
    add(Level.BUCKET, "GET", "versioning", "", buckets::versioning);
    add(Level.BUCKET, "GET", "tagging", "", buckets::tagging);
    add(
        Level.BUCKET,
        "GET",
        "uploads",
        LISTING + "max-uploads key-marker upload-id-marker",
        lists::uploads);
    add(Level.BUCKET, "GET", "versions", LISTING + "key-marker version-id-marker", lists::versions);
    add(
        Level.BUCKET,
        "GET",
        "list-type",
        LISTING + "continuation-token start-after fetch-owner",
        lists::objectsV2);
    add(Level.BUCKET, "GET", "", LISTING + "marker", lists::objectsV1);
    add(Level.BUCKET, "HEAD", "", "", buckets::head);
    add(Level.BUCKET, "PUT", "", "", buckets::create);
    add(Level.BUCKET, "POST", "delete", "", writes::deleteMany);
    add(Level.BUCKET, "DELETE", "", "", buckets::delete);
    add(Level.OBJECT, "GET", "uploadId", "max-parts part-number-marker", uploads::listParts);
    add(Level.OBJECT, "GET", "tagging", "versionId", reads::tagging);
    add(Level.OBJECT, "GET", "", READING, reads::get);
    add(Level.OBJECT, "HEAD", "", READING, reads::get);
    add(Level.OBJECT, "PUT", "uploadId", "partNumber", uploads::putPart);
    add(Level.OBJECT, "PUT", "", "", writes::put);
    add(Level.OBJECT, "POST", "uploads", "", uploads::begin);
    add(Level.OBJECT, "POST", "uploadId", "", uploads::complete);
    add(Level.OBJECT, "DELETE", "uploadId", "", uploads::abort);
    add(Level.OBJECT, "DELETE", "", "versionId", writes::delete);
  }

  private void add(
      Level level, String method, String selector, String parameters, Consumer<S3Call> operation) {
    List<String> names = List.of((selector + " " + parameters).strip().split(" ", -1));
    routes.add(new Route(level, method, selector, names, operation));
  }

  /** Tests whether a request, read as path style, is a valid request for the list of buckets. */
  static boolean listsBuckets(S3Request request) {
    return request.method().equals("GET")
        && request.path().equals("/")
        && request.query().keySet().stream().allMatch(each -> isKnown(each, BUCKET_LISTING));
  }

  private static boolean isKnown(String parameter, List<String> ofOperation) {
    return ofOperation.contains(parameter)
        || ALWAYS_ALLOWED.contains(parameter)
        || S3Request.isHeaderInQuery(parameter.toLowerCase(Locale.ROOT));
  }

  void route(S3Call call) {
    if (SignatureV2.isUsedBy(call.request())) {
      run(call); // The signature has decided the style.
      return;
    }
    S3Request request = hosts.resolve(call.request());
    try {
      run(new S3Call(request, call.body(), call.reply()));
    } catch (RefusedException refused) {
      throw explain(request, S3Exception.of(refused));
    } catch (S3Exception error) {
      throw explain(request, error);
    }
  }

  private S3Exception explain(S3Request request, S3Exception error) {
    return ADDRESS_ERRORS.contains(error.code) ? hosts.explain(request, error) : error;
  }

  private void run(S3Call call) {
    S3Request request = call.request();
    if (request.bucket().isEmpty() && !request.path().equals("/")) {
      throw S3Request.invalidPath();
    }
    Level level =
        request.bucket().isEmpty()
            ? Level.SERVICE
            : request.key().isEmpty() ? Level.BUCKET : Level.OBJECT;
    Route route =
        routes.stream()
            .filter(each -> each.level() == level && each.method().equals(request.method()))
            .filter(each -> each.selector().isEmpty() || request.has(each.selector()))
            .findFirst()
            .orElseThrow(() -> S3Exception.notImplemented("this request with " + request.method()));
    for (String name : request.query().keySet()) {
      if (!isKnown(name, route.parameters())) {
        throw S3Exception.notImplemented(request.method() + " with the parameter " + name);
      }
    }
    request.headers().forEach(S3Router::checkHeader);
    if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
      checkWrite(call, level);
    }
    checkVersion(request.query().getOrDefault("versionId", "null"));
    if (level == Level.OBJECT) {
      ObjectNames.checkKey(request.key());
    }
    route.operation().accept(call);
  }

  private static void checkWrite(S3Call call, Level level) {
    S3Request request = call.request();
    boolean copies = request.headers().containsKey(CopySource.HEADER);
    boolean putsObject = level == Level.OBJECT && request.method().equals("PUT");
    boolean beginsUpload = request.has("uploads");
    for (String name : request.headers().keySet()) {
      boolean unused =
          switch (name) {
            case "range" -> true;
            case CopySource.HEADER + "-range" -> !copies || !request.has("uploadId");
            case "if-match", "if-unmodified-since" -> level == Level.BUCKET;
            // Clients that copy in parts repeat the headers of the copy in the other requests.
            case CopySource.HEADER -> !putsObject && !beginsUpload && !request.has("uploadId");
            default -> false;
          };
      if (unused && !request.header(name).isEmpty()) {
        throw S3Exception.notImplemented(
            "the header %s in this request with %s".formatted(name, request.method()));
      }
    }
    if (request.method().equals("DELETE") || beginsUpload || (putsObject && copies)) {
      call.body().requireEmpty();
    }
  }

  private static void checkHeader(String name, String value) {
    if (UNSUPPORTED_HEADERS.stream().anyMatch(name::startsWith)
        || (name.equals("x-amz-tagging") && !value.isEmpty())
        || (name.equals("x-amz-bucket-object-lock-enabled") && value.equalsIgnoreCase("true"))) {
      throw S3Exception.notImplemented("the header " + name);
    }
  }

  /** Accepts the only version that an object has. */
  static void checkVersion(String id) {
    if (!id.equals("null")) {
      throw S3Exception.notImplemented("versions of objects");
    }
  }
}
