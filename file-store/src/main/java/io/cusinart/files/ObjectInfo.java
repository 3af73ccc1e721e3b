package io.cusinart.files;

import java.time.Instant;

/**
 * The attributes of an object. Immutable.
 *
 * @param etag as S3 clients see it, without quotes
 * @param version changes with each write
 */
public record ObjectInfo(String key, long size, String etag, Instant modified, long version) {}
