package io.cusinart.files.internal.s3;

/** An authenticated request, with its body and the way to reply. */
record S3Call(S3Request request, VerifiedBody body, S3Exchange reply) {

  String bucket() {
    return request.bucket();
  }

  String key() {
    return request.key();
  }
}
