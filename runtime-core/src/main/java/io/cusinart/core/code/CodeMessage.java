package io.cusinart.core.code;

import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A message of the protocol for code shipping. Immutable. */
sealed interface CodeMessage {
  PeerProtocol<CodeMessage, CodeMessage> PROTOCOL =
      new PeerProtocol<>(
          BuildSelector.PROTOCOL,
          RecordCodec.of(CodeMessage.class),
          RecordCodec.of(CodeMessage.class),
          new PeerProtocol.Limits(Duration.ofSeconds(30), 100, 4 << 20, 16L << 20));

  /** Tells a worker that a client has connected, so that it can prepare for its tasks. */
  record Announce(long build) implements CodeMessage {}

  /**
   * Asks a client for the {@link Digest} of its build. A worker that is asked replies with the
   * digest of its own classes, or with {@link Done} if {@code build} is their stamp.
   *
   * @param samplesSuffice true if a client may reply with {@link Samples} instead
   * @param source the {@link UnshippedClasses#stampOf} of a client, or 0. A worker replies to it
   *     with {@link Done} only if it has the same one, and sends no checksums
   */
  record GetDigest(long build, boolean samplesSuffice, long source) implements CodeMessage {

    GetDigest(long build) {
      this(build, false, 0);
    }
  }

  /** The names of some class files of a build. A worker that lacks one needs no digest. */
  record Samples(List<String> classes) implements CodeMessage {}

  /** The checksums of a build. */
  record Digest(Map<String, Long> sums) implements CodeMessage {}

  /**
   * Asks a client for the {@link FileList} of its build.
   *
   * @param known hashes that the client need not compute, by {@link CodeFile#checksumOf}
   */
  record ListFiles(long build, Map<String, String> known) implements CodeMessage {}

  /**
   * Asks the worker of a keeper for the {@link FileList} of a program's build. The reply is {@link
   * Done} if that worker runs the program's tasks with its own classes.
   */
  record ListKeptFiles(long program, long build) implements CodeMessage {}

  /**
   * The files of a build.
   *
   * @param relay the incarnation of the worker from which the others read large files; 0 for none
   * @param checksums the {@link CodeFile#checksumOf} of the jars that the client has hashed, by
   *     hash
   * @param environment the values that the build's classes are to see
   */
  record FileList(
      List<CodeFile> files,
      long relay,
      Map<String, String> checksums,
      ProgramEnvironment environment)
      implements CodeMessage {}

  /** Asks a client, or the relay of its build, for a {@link Chunk} of a file. */
  record Read(long build, String hash, long offset) implements CodeMessage {}

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Chunk(byte[] bytes) implements CodeMessage {}

  /**
   * Tells a client that its tasks run with the worker's own classes.
   *
   * @param reason the reason why the client's build is not shipped
   * @param differing the key of a package that differs; empty if none is known to differ
   * @param workerBuild a description of the worker's build of that package
   */
  record NotShipped(long build, String reason, String differing, String workerBuild)
      implements CodeMessage {}

  record Done() implements CodeMessage {}
}
