package io.cusinart.files.internal.repair;

import io.cusinart.api.Stages;
import io.cusinart.core.admin.VerbTable;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Registration;
import io.cusinart.files.internal.chunks.StorageNode;
import io.cusinart.files.internal.directory.DirectoryClient;
import io.cusinart.files.internal.directory.DirectoryQuery.Summarize;
import io.cusinart.files.internal.directory.DirectoryReply.HolderGroup;
import io.cusinart.files.internal.directory.DirectoryReply.Summary;
import io.cusinart.files.internal.objects.FileStore;
import io.cusinart.files.internal.objects.LeasedSpace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Reads the totals of the directory every few seconds, for the limit of its size, the health check,
 * the metrics and {@code cusinart files status}. Thread-safe.
 */
public final class StoreMonitor {

  private static final String NAME = DirectoryClient.SERVICE;
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final KernelServices node;
  private final FileStore store;
  private final RepairState state;
  private final Predicate<List<String>> needsThisNode;
  private volatile StoreStatus latest = StoreStatus.of(List.of(), List.of(), LeasedSpace.NONE);
  private volatile LeasedSpace leased = LeasedSpace.NONE;
  private long neededBefore;

  /**
   * Creates the monitor of a node.
   *
   * @param needsThisNode tests if chunks with these holders may need a copy here
   */
  public StoreMonitor(
      KernelServices node,
      FileStore store,
      RepairState state,
      Predicate<List<String>> needsThisNode) {
    this.node = node;
    this.store = store;
    this.state = state;
    this.needsThisNode = needsThisNode;
  }

  /** Adds the command, the health check and the gauges to the node. */
  public List<Registration> register() {
    VerbTable verbs =
        VerbTable.refusingWith("the file store does not know [%s]; it knows %s")
            .withQuery("status", _ -> CommandJson.write(readStatus()));
    return List.of(
        node.admin().register(NAME, verbs),
        node.addHealthCheck(NAME, () -> findProblem().map(text -> HealthIssue.warns(NAME, text))),
        gauge("cusinart_files_objects", "Objects in the whole store.", StoreStatus::objects),
        gauge("cusinart_files_stored_bytes", "Size of all objects.", StoreStatus::bytes),
        gauge(
            "cusinart_files_directory_bytes",
            "Estimated size of the whole directory in the heap.",
            StoreStatus::directoryBytes),
        gauge(
            "cusinart_files_missing_copies",
            "Copies of chunks that the whole store lacks.",
            StoreStatus::missingCopies),
        gauge(
            "cusinart_files_lost_objects",
            "Objects of which a chunk has no intact copy.",
            status -> status.lostKeys().size()),
        gauge(
            "cusinart_files_free_bytes",
            "Space that is left for chunks on this node.",
            _ -> self().map(each -> each.report().freeBytes()).orElse(0L)));
  }

  private Registration gauge(String name, String help, ToLongFunction<StoreStatus> value) {
    return node.metrics().gauge(name, help, () -> (double) value.applyAsLong(latest));
  }

  private Optional<StorageNode> self() {
    String name = store.nodes().self();
    return store.nodes().all().stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /** Reads the totals, and returns the time until the next step. Called by one thread. */
  public Duration step() {
    List<Summary> shards = store.directory().queryAll(new Summarize(), Summary.class);
    boolean full = self().filter(StorageNode::isFull).isPresent();
    leased = full ? LeasedSpace.read(store.directory()) : LeasedSpace.NONE;
    latest = StoreStatus.of(shards, store.nodes().all(), leased);
    state.setDirectoryBytes(latest.directoryBytes());
    if (self().filter(this::hasCrossedLimit).isPresent()) {
      var _ = store.nodes().exchange();
    }
    long needed =
        shards.stream()
            .flatMap(each -> each.groups().stream())
            .filter(group -> needsThisNode.test(group.holders()))
            .mapToLong(HolderGroup::chunks)
            .sum();
    if (needed > neededBefore && self().filter(StorageNode::acceptsCopies).isPresent()) {
      state.requestPass();
    }
    // The copies that were missed during a fault are fetched as soon as it has ended.
    neededBefore = self().filter(each -> each.report().hasDiskFault()).isPresent() ? 0 : needed;
    return INTERVAL;
  }

  private boolean hasCrossedLimit(StorageNode self) {
    boolean full = latest.directoryBytes() >= self.report().directoryLimit();
    return full != self.report().isDirectoryFull();
  }

  private Optional<String> findProblem() {
    Optional<StorageNode> self = self();
    long foreignFiles = state.findings().foreignFiles();
    if (self.filter(each -> each.report().isDirectoryFull()).isPresent()) {
      return self.map(StorageNode::describeFullDirectory);
    } else if (self.filter(each -> each.report().hasDiskFault()).isPresent()) {
      return self.map(
          each -> "this node gets no new chunks: " + each.report().findings().diskFault());
    } else if (self.filter(StorageNode::isFull).isPresent()) {
      return self.map(each ->
          "this node has no space for chunks (%s); %s"
              .formatted(
                  each.report().shortage(),
                  LeasedSpace.adviseOnFullDisk(leased.bytesOn(each.name()), "enlarge its disk")));
    }
    return latest
        .findProblem()
        .or(() ->
            Optional.of(
                    "%s files in files/chunks of the data directory belong to another store and are kept; start the nodes of that store, or delete the files"
                        .formatted(foreignFiles))
                .filter(_ -> foreignFiles > 0));
  }

  private StoreStatus readStatus() {
    Stages.join(store.nodes().exchange());
    List<Summary> shards = store.directory().queryAll(new Summarize(), Summary.class);
    return StoreStatus.of(shards, store.nodes().all(), LeasedSpace.read(store.directory()));
  }
}
