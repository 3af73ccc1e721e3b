package io.cusinart.sharding.internal.results;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.internal.results.Claimant;
import io.cusinart.core.records.RecordFormat;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The claims of one shard, which are part of its {@link ResultTable}, and the watches for their
 * ends. Deterministic. Called by one thread at a time.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Watches are compared by identity.
final class ClaimTable {

  /** Tasks beyond this number run without a claim. Replicas must agree on it. */
  static final int MAX_CLAIMS = 10_000;

  private static final RecordFormat<Claim> CLAIM = new RecordFormat<>(Claim.class);

  /**
   * Claims a key, or without a lease releases it. It is also the query of a watch.
   *
   * @param replaced the holder that loses its claim, or null
   */
  record Claim(String claimKey, Claimant claimant, @Nullable Claimant replaced, long leaseMillis) {
    Claim {
      requireNonNull(claimKey);
      requireNonNull(claimant);
    }

    static Claim read(@Nullable Object fields) {
      return CLAIM.read(fields, null);
    }

    byte[] encode() {
      return CLAIM.encodeUnchecked(this);
    }
  }

  /** A claim that was granted. */
  record Lease(String key, Claimant holder, long expiresMillis) {

    void writeTo(DataOutputStream out) throws IOException {
      out.writeUTF(key);
      out.writeLong(holder.node());
      out.writeUTF(holder.task());
      out.writeInt(holder.attempt());
      out.writeInt(holder.depth());
      out.writeLong(expiresMillis);
    }

    static Lease readFrom(DataInputStream in) throws IOException {
      return new Lease(
          in.readUTF(),
          new Claimant(in.readLong(), in.readUTF(), in.readInt(), in.readInt()),
          in.readLong());
    }
  }

  private final Map<String, Lease> byKey = new HashMap<>();
  private final TreeSet<Lease> byExpiry =
      new TreeSet<>(Comparator.comparingLong(Lease::expiresMillis).thenComparing(Lease::key));

  /** The sets are concurrent, because a watch is cancelled on any thread. */
  private final Map<String, Set<CompletableFuture<byte[]>>> watches = new HashMap<>();

  /** Applies a command for a key without a result, and returns the holder afterwards. */
  Optional<Claimant> apply(Claim claim, long timeMillis) {
    String key = claim.claimKey();
    Claimant holder = holderOf(key);
    if (holder != null) {
      if (!holder.equals(claim.leaseMillis() > 0 ? claim.replaced() : claim.claimant())) {
        return Optional.of(holder);
      }
      end(key);
    }
    if (claim.leaseMillis() <= 0 || byKey.size() >= MAX_CLAIMS) {
      return Optional.empty();
    }
    add(new Lease(key, claim.claimant(), timeMillis + claim.leaseMillis()));
    return Optional.of(claim.claimant());
  }

  private @Nullable Claimant holderOf(String key) {
    Lease lease = byKey.get(key);
    return lease == null ? null : lease.holder();
  }

  /** Adds a claim, in place of an earlier one of its key. */
  void add(Lease lease) {
    end(lease.key());
    byKey.put(lease.key(), lease);
    byExpiry.add(lease);
  }

  /** Removes the claim of a key, and answers its watches. */
  void end(String key) {
    Lease lease = byKey.remove(key);
    if (lease != null) {
      byExpiry.remove(lease);
      watches.getOrDefault(key, Set.of()).forEach(each -> each.complete(ended()));
      watches.remove(key);
    }
  }

  private static byte[] ended() {
    return new byte[] {1};
  }

  boolean hasExpired(long timeMillis) {
    return !byExpiry.isEmpty() && byExpiry.first().expiresMillis() <= timeMillis;
  }

  void removeExpired(long timeMillis) {
    while (hasExpired(timeMillis)) {
      end(byExpiry.first().key());
    }
  }

  /** Returns a stage that completes when the claimant of a query does not hold its key. */
  CompletionStage<byte[]> watch(byte[] query) {
    Claim claim = CLAIM.decode(query);
    if (!claim.claimant().equals(holderOf(claim.claimKey()))) {
      return CompletableFuture.completedStage(ended());
    }
    var answer = new CompletableFuture<byte[]>();
    var ofKey = watches.computeIfAbsent(claim.claimKey(), _ -> ConcurrentHashMap.newKeySet());
    ofKey.add(answer);
    var _ = answer.whenComplete((_, _) -> ofKey.remove(answer));
    return answer;
  }

  int size() {
    return byKey.size();
  }

  /** Returns a copy of the claims, sorted by expiry and key. */
  List<Lease> leases() {
    return List.copyOf(byExpiry);
  }
}
