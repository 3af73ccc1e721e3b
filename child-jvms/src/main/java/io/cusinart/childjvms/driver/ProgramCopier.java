package io.cusinart.childjvms.driver;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.driver.DriverProtocol.Request;
import io.cusinart.childjvms.driver.DriverProtocol.Started;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.serialization.json.CommandJson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Copies programs to further workers, with the commands that {@code submit} uses. Thread-safe. */
final class ProgramCopier {

  /** The time for which the result of a copy is reused, and after which a failure is retried. */
  private static final Duration RESULT_TIME = Duration.ofSeconds(15);

  /** The number of reasons that the failure of a copy quotes. */
  private static final int MAX_REASONS = 3;

  private final ClusterWorkers workers;
  private final UploadStore uploads;
  private final Supplier<DriverClient> client;
  private final Map<ProgramName, CompletableFuture<List<String>>> copies =
      new ConcurrentHashMap<>();

  ProgramCopier(ClusterWorkers workers, UploadStore uploads, Supplier<DriverClient> client) {
    this.workers = workers;
    this.uploads = uploads;
    this.client = client;
  }

  /**
   * Begins to copy a program, unless that has just been done, and returns the names of the workers
   * that have it. The future fails with {@link RuntimeFailure.Invalid} if there are too few.
   */
  CompletableFuture<List<String>> copy(
      ProgramName name, ProgramLaunch launch, int count, Collection<String> excluded) {
    return copies.computeIfAbsent(
        name,
        _ -> {
          var copy =
              CompletableFuture.supplyAsync(
                  () -> copyToAny(name, launch, count, excluded), Thread::startVirtualThread);
          var _ =
              copy.whenCompleteAsync(
                  (_, _) -> copies.remove(name, copy),
                  CompletableFuture.delayedExecutor(
                      RESULT_TIME.toSeconds(), TimeUnit.SECONDS, Thread::startVirtualThread));
          return copy;
        });
  }

  /** Forgets a copy whose result has been used. */
  void forget(ProgramName name) {
    copies.remove(name);
  }

  /** Returns the workers that could become holders, in an order that differs among programs. */
  List<NodeInfo> candidates(ProgramName name, Collection<String> excluded) {
    return workers
        .up()
        .filter(node -> !node.id().equals(workers.self()) && !excluded.contains(node.id().value()))
        .sorted(
            Comparator.comparingInt(
                node -> Integer.reverse(Objects.hash(node.id().value(), name.id()))))
        .toList();
  }

  private List<String> copyToAny(
      ProgramName name, ProgramLaunch launch, int count, Collection<String> excluded) {
    List<NodeInfo> candidates = candidates(name, excluded);
    var holders = new ArrayList<String>();
    var reasons = new ArrayList<String>();
    for (NodeInfo candidate : candidates.size() < count ? List.<NodeInfo>of() : candidates) {
      try {
        copyTo(candidate, name, launch);
        holders.add(candidate.id().value());
      } catch (RuntimeFailure | IOException failed) {
        reasons.add("%s: %s".formatted(candidate.id(), failed.getMessage()));
      }
      if (holders.size() == count) {
        return holders;
      }
    }
    throw new RuntimeFailure.Invalid(
        reasons.isEmpty()
            ? "--restarts needs %s workers, but the cluster has %s; add workers, or leave the option out"
                .formatted(HolderRecord.HOLDERS, candidates.size() + 1)
            : "--restarts needs %s workers that can store the program (%s)"
                .formatted(
                    HolderRecord.HOLDERS,
                    String.join("; ", reasons.stream().limit(MAX_REASONS).toList())));
  }

  private void copyTo(NodeInfo worker, ProgramName name, ProgramLaunch launch) throws IOException {
    ByteBuffer none = ByteBuffer.allocate(0);
    Request hold = Request.of(name, launch);
    Map<String, Long> missing =
        send(worker, DriverProtocol.HOLD, hold, none, Started.class).missing();
    for (CodeFile file : launch.contents()) {
      Long stored = missing.get(file.hash());
      if (stored != null) {
        upload(worker, name, file, stored);
      }
    }
    if (!missing.isEmpty()
        && !send(worker, DriverProtocol.HOLD, hold, none, Started.class).missing().isEmpty()) {
      throw new RuntimeFailure.Invalid("it has lost uploaded files");
    }
  }

  /** Stops early if the worker loses bytes, which the next {@code hold} reveals. */
  private void upload(NodeInfo worker, ProgramName name, CodeFile file, long from)
      throws IOException {
    long offset = from;
    while (true) {
      byte[] chunk;
      try (InputStream in = Files.newInputStream(uploads.pathOf(file))) {
        in.skipNBytes(offset);
        chunk = in.readNBytes(DriverProtocol.MAX_CHUNK_BYTES);
      }
      var request = Request.of(new ProgramName(name.id(), worker.id()), file, offset);
      long stored =
          send(worker, DriverProtocol.UPLOAD, request, ByteBuffer.wrap(chunk), Long.class);
      if (stored >= file.size() || stored <= offset) {
        return;
      }
      offset = stored;
    }
  }

  private <R> R send(
      NodeInfo worker, String verb, Object parameters, ByteBuffer data, Class<R> reply) {
    return CommandJson.read(client.get().send(worker.address(), verb, parameters, data), reply);
  }
}
