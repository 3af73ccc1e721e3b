package io.cusinart.state;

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
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * A multi-value register: concurrent writes are kept side by side until a resolver merges them. It
 * also records the conflicts that were resolved. Thread-safe.
 *
 * <p>The first call on each node that sees a conflict writes the resolver's result. Nodes that do
 * so concurrently write equal bytes, which count as one version.
 */
final class MultiValue<T> extends Handle<Optional<T>> implements Versioned<T> {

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
    Written written = LastWriterWins.written(write);
    return new Version<>(
        context.values().decode(written.value()),
        Long.toHexString(write.dot().replica()) + "-" + write.dot().number(),
        new NodeId(written.node()),
        Instant.ofEpochMilli(written.atMillis()));
  }

  /** Returns the versions, latest first, without earlier ones that have equal values. */
  private List<Version<T>> versions(Bucket bucket) {
    var values = new HashSet<T>();
    return distinct(bucket).stream()
        .map(this::version)
        .filter(each -> values.add(each.value()))
        .toList();
  }

  private Optional<T> resolved(List<Version<T>> versions) {
    return versions.size() < 2 ? Optional.empty() : resolver.resolve(versions);
  }

  @Override
  Optional<T> value(Bucket bucket) {
    List<Version<T>> versions = versions(bucket);
    return resolved(versions).or(() -> versions.stream().findFirst().map(Version::value));
  }

  /** Replaces the versions by the resolver's result, if it has one. */
  private void settle(DeltaBuilder builder) {
    List<Version<T>> versions = versions(builder.before());
    resolved(versions).ifPresent(merged -> settle(builder, versions, merged));
  }

  private void settle(DeltaBuilder builder, List<Version<T>> versions, T merged) {
    builder.put(context.key(), context.values().encode(merged));
    int kept = context.state().settings().history();
    if (versions.size() > 1 && kept > 0) {
      EncodedValue settled = ConflictRecordCodec.write(context.values(), versions, merged);
      if (settled.size() <= MAX_HISTORY_BYTES) {
        builder.append(historyKey(), settled, kept, MAX_HISTORY_BYTES);
      }
    }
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
    return new Inspection<>(
        versions.stream().findFirst().map(Version::value), resolved(versions).isPresent());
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
    settle(builder);
    return value(builder.before());
  }

  private CompletionStage<Optional<T>> readLatest() {
    return context.withLevel(Consistency.local()).read(this::value);
  }

  @Override
  void write(DeltaBuilder builder, Optional<T> before, Optional<T> after) {
    if (after.isEmpty()) {
      builder.remove(context.key());
    } else if (!after.equals(before)) {
      replace(builder, context.values().encode(after.get()));
    }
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
    return staged(() -> {
      EncodedValue bytes = context.values().encode(value);
      return context
          .update(withoutResult(builder -> write.accept(builder, bytes)))
          .thenAccept(_ -> {});
    });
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
    return overwrite(
        value,
        (builder, _) ->
            settle(builder, ifReadable(() -> versions(builder.before())).orElse(List.of()), value));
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
