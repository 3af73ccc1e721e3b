package io.cusinart.state.internal.handles;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.ConflictResolver;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.Merge;
import io.cusinart.api.state.Version;
import io.cusinart.api.state.Versioned;
import io.cusinart.core.services.PeerClient;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.DotStore.Write;
import io.cusinart.state.crdt.DotValue.Written;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.internal.LastWriterWins;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A multi-value register: concurrent writes are kept side by side until a resolver merges them. It
 * also records the conflicts that were resolved. Thread-safe.
 *
 * <p>The first call on each node that sees a conflict writes the resolver's result. Nodes that do
 * so concurrently write equal bytes, which count as one version. A read leaves versions with
 * unknown components to a build that knows them.
 */
final class MultiValue<T> extends BucketHandle<Optional<T>> implements Versioned<T> {

  /**
   * Field of the entry with the resolved conflicts. The entry of the value itself has an empty
   * field.
   */
  private static final EncodedValue HISTORY = new EncodedValue(new byte[] {1});

  /**
   * Maximum size of the history, which is limited because other names share the bucket. Larger
   * conflicts are not recorded.
   */
  private static final int MAX_HISTORY_BYTES = 32 * 1_024;

  private final ConflictResolver<T> resolver;

  MultiValue(HandleContext context, ConflictResolver<T> resolver) {
    super(context);
    this.resolver = resolver;
  }

  @Override
  public MultiValue<T> at(Consistency consistency) {
    return new MultiValue<>(context.withLevel(consistency), resolver);
  }

  @Override
  public Blocking<T> blocking() {
    return context
        .forBlockingCalls()
        .map(other -> new MultiValue<>(other, resolver).blocking())
        .orElseGet(Versioned.super::blocking);
  }

  private EntryKey historyKey() {
    return context.key().withField(HISTORY);
  }

  /** Returns the concurrent writes, latest first, without earlier ones that have equal bytes. */
  private List<Write> distinct(Bucket bucket) {
    var values = new HashSet<EncodedValue>();
    return context
        .liveEntry(bucket, context.key())
        .map(LastWriterWins::sorted)
        .orElse(List.of())
        .stream()
        .filter(each -> values.add(valueOf(each)))
        .toList();
  }

  private static EncodedValue valueOf(Write write) {
    return LastWriterWins.written(write).value();
  }

  private Version<T> version(Write write) {
    return version(write, context.values().<T>decode(valueOf(write)));
  }

  private static <V> Version<V> version(Write write, V value) {
    Written written = LastWriterWins.written(write);
    return new Version<>(
        value,
        Long.toHexString(write.dot().replica()) + "-" + write.dot().number(),
        new NodeId(written.node()),
        Instant.ofEpochMilli(written.atMillis()));
  }

  /** Returns the versions, latest first, without earlier ones that have equal values. */
  private List<Version<T>> versions(Bucket bucket) {
    return withoutDuplicates(distinct(bucket).stream().map(this::version));
  }

  private List<Version<T>> withoutDuplicates(Stream<Version<T>> versions) {
    var values = new HashSet<T>();
    return versions.filter(each -> values.add(each.value())).toList();
  }

  private Optional<T> resolved(List<Version<T>> versions) {
    return versions.size() < 2 ? Optional.empty() : resolver.resolve(versions);
  }

  @Override
  Optional<T> value(Bucket bucket) {
    List<Version<T>> versions = versions(bucket);
    // A resolver that keeps the versions may have changed its copies.
    return versions.size() == 1
        ? Optional.of(versions.getFirst().value())
        : resolved(versions).or(() -> latest(bucket));
  }

  private Optional<T> latest(Bucket bucket) {
    return distinct(bucket).stream().findFirst().map(each -> version(each).value());
  }

  /** Replaces the versions by the resolver's result, if it has one. */
  private void settle(DeltaBuilder builder) {
    resolved(versions(builder.before()))
        .ifPresent(merged -> settle(builder, context.values().encode(merged)));
  }

  private void settle(DeltaBuilder builder, EncodedValue merged) {
    builder.put(context.key(), merged);
    int kept = context.state().settings().history();
    List<Version<T>> versions = ifReadable(() -> versions(builder.before())).orElse(List.of());
    if (versions.size() > 1 && kept > 0) {
      EncodedValue settled =
          ConflictRecordCodec.write(lost(builder.before(), versions, merged), merged);
      if (settled.size() <= MAX_HISTORY_BYTES) {
        builder.append(historyKey(), settled, kept, MAX_HISTORY_BYTES);
      }
    }
  }

  /** Returns the versions that differ from the result, as they were stored. */
  private List<Version<EncodedValue>> lost(
      Bucket bucket, List<Version<T>> versions, EncodedValue merged) {
    ValueCodec values = context.values();
    EncodedValue result = values.encode(values.decode(merged));
    List<String> ids =
        versions.stream()
            .filter(each -> !values.encode(each.value()).equals(result))
            .map(Version::id)
            .toList();
    return distinct(bucket).stream()
        .map(each -> version(each, valueOf(each)))
        .filter(each -> ids.contains(each.id()))
        .toList();
  }

  @Override
  public CompletionStage<Optional<T>> get() {
    return context
        .read(this::inspect)
        .thenCompose(found ->
            found.resolvable() ? readSettled() : CompletableFuture.completedStage(found.latest()));
  }

  /** The latest version, and whether there is a conflict to resolve, at one moment. */
  private record Inspection<T>(Optional<T> latest, boolean resolvable) {}

  private Inspection<T> inspect(Bucket bucket) {
    List<Version<T>> versions = versions(bucket);
    return versions.size() == 1
        ? new Inspection<>(Optional.of(versions.getFirst().value()), false)
        : new Inspection<>(latest(bucket), resolved(versions).isPresent());
  }

  /**
   * Writes and returns the resolver's result. If it is too large to be written, it is returned
   * nevertheless.
   */
  private CompletionStage<Optional<T>> readSettled() {
    return context
        .withLevel(Consistency.local())
        .write(this::settled)
        .exceptionallyCompose(failed ->
            PeerClient.causeOf(failed) instanceof RuntimeFailure.Invalid
                ? readLatest()
                : CompletableFuture.failedStage(failed));
  }

  private Optional<T> settled(DeltaBuilder builder) {
    if (decode(distinct(builder.before())).stream().allMatch(each -> each.unknown().isEmpty())) {
      settle(builder);
    }
    return value(builder.before());
  }

  private CompletionStage<Optional<T>> readLatest() {
    return context.withLevel(Consistency.local()).read(this::value);
  }

  private List<DecodedValue<T>> decode(List<Write> writes) {
    return writes.stream()
        .map(each -> new DecodedValue<T>(context.values(), valueOf(each), name()))
        .toList();
  }

  @Override
  public CompletionStage<Optional<T>> update(UnaryOperator<Optional<T>> change) {
    return context.watch(() -> context.update(builder -> update(builder, change)));
  }

  private Optional<T> update(DeltaBuilder builder, UnaryOperator<Optional<T>> change) {
    List<Write> writes = distinct(builder.before());
    List<DecodedValue<T>> read = decode(writes);
    var update = new ValueUpdate(context.values(), name(), read);
    // Versions that look equal to this build may differ in their unknown components.
    var twins = new IdentityHashMap<T, List<DecodedValue<T>>>(read.size());
    read.stream().collect(Collectors.groupingBy(DecodedValue::value)).forEach(twins::put);
    Optional<T> merged =
        resolved(
            withoutDuplicates(
                IntStream.range(0, read.size())
                    .mapToObj(i -> version(writes.get(i), read.get(i).value()))));
    Optional<DecodedValue<T>> before =
        merged
            .map(each -> new DecodedValue<>(context.values(), each))
            .or(() -> read.stream().findFirst());
    // If the resolver has chosen one version as it is, the others contribute nothing.
    List<DecodedValue<T>> sources =
        before
            .map(each -> twins.get(each.value()))
            .filter(chosen -> merged.isEmpty() || !chosen.getFirst().isModified())
            .orElse(read);
    Optional<T> after = change.apply(before.map(DecodedValue::value));
    if (after.isEmpty()) {
      builder.remove(context.key());
    } else if (before.isEmpty() || before.get().isReplacedBy(after.get())) {
      replace(builder, update.replaceAll(sources, after.get()));
    }
    return after;
  }

  /**
   * Replaces the version that {@link #get} returns, which is the only one unless the resolver keeps
   * all.
   */
  private void replace(DeltaBuilder builder, EncodedValue value) {
    settle(builder);
    List<Write> there =
        builder.writesAt(context.key()).stream().sorted(LastWriterWins.BY_TIME).toList();
    List<Write> shown =
        there.stream()
            .filter(each -> context.values().isSame(valueOf(there.getFirst()), valueOf(each)))
            .toList();
    builder.put(context.key(), value, shown);
  }

  @Override
  public CompletionStage<Void> set(T value) {
    return overwrite(
        value,
        (builder, bytes) -> {
          List<Write> unreadable = unreadable(builder);
          if (unreadable.isEmpty()) {
            replace(builder, bytes);
          } else {
            builder.put(context.key(), bytes, unreadable);
          }
        });
  }

  private CompletionStage<Void> overwrite(T value, BiConsumer<DeltaBuilder, EncodedValue> write) {
    return context.watch(() ->
        Handle.staged(() -> {
          EncodedValue bytes = context.values().encode(value);
          return context
              .update(Handle.withoutResult(builder -> write.accept(builder, bytes)))
              .thenAccept(_ -> {});
        }));
  }

  /**
   * Returns the versions that no resolver can merge, since they do not fit the caller's classes.
   */
  private List<Write> unreadable(DeltaBuilder builder) {
    return builder.writesAt(context.key()).stream()
        .filter(each -> ifReadable(() -> version(each)).isEmpty())
        .toList();
  }

  private static <R> Optional<R> ifReadable(Supplier<R> decoder) {
    try {
      return Optional.of(decoder.get());
    } catch (RuntimeFailure.Invalid _) {
      return Optional.empty();
    }
  }

  @Override
  public CompletionStage<List<Version<T>>> versions() {
    return context.read(this::versions);
  }

  @Override
  public CompletionStage<Void> resolve(T value) {
    return overwrite(value, this::settle);
  }

  @Override
  public CompletionStage<List<Merge<T>>> history() {
    return context.read(bucket -> {
      var merges = new ArrayList<Merge<T>>();
      Optional<DotStore> settled = context.liveEntry(bucket, historyKey());
      settled.stream()
          .flatMap(store -> LastWriterWins.sorted(store).stream())
          .forEach(each ->
              ifReadable(() ->
                      ConflictRecordCodec.<T>read(context.values(), LastWriterWins.written(each)))
                  .ifPresent(merges::add));
      return merges;
    });
  }
}
