package io.cusinart.state.replica;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.journal.DeltaStorable;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.pekko.cluster.ddata.AbstractDeltaReplicatedData;
import org.apache.pekko.cluster.ddata.DeltaReplicatedData;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.ReplicatedDelta;

/**
 * A bucket in the form that Pekko's replicator stores and merges. In this node's own replicator it
 * is backed by the {@link Replica}: merging into it merges into the replica first. Immutable
 * otherwise.
 */
final class ReplicatedBucket extends AbstractDeltaReplicatedData<ReplicatedBucket, BucketDelta>
    implements DeltaStorable {

  private final Bucket bucket;
  private final Optional<UnaryOperator<Bucket>> replica;

  private ReplicatedBucket(Bucket bucket, Optional<UnaryOperator<Bucket>> replica) {
    this.bucket = bucket;
    this.replica = replica;
  }

  /** Creates a bucket without a backing replica, as received from another node. */
  static ReplicatedBucket of(Bucket bucket) {
    return new ReplicatedBucket(bucket, Optional.empty());
  }

  /**
   * Connects this bucket to the replica: merges the two, and passes all later merges on to the
   * replica.
   *
   * @param newReplica merges a bucket into the replica and returns the result
   */
  ReplicatedBucket withReplica(UnaryOperator<Bucket> newReplica) {
    return merged(news(), Optional.of(newReplica));
  }

  /** Returns the content, or nothing if it has come from the replica. */
  private Bucket news() {
    return replica.isPresent() ? Bucket.EMPTY : bucket;
  }

  Bucket bucket() {
    return bucket;
  }

  @Override
  public ReplicatedBucket mergeData(ReplicatedBucket other) {
    Optional<UnaryOperator<Bucket>> either = replica.or(() -> other.replica);
    return merged(replica.isPresent() ? other.news() : bucket.join(other.bucket), either);
  }

  @Override
  public ReplicatedBucket mergeDeltaData(BucketDelta other) {
    return merged(replica.isPresent() ? other.bucket() : bucket.join(other.bucket()), replica);
  }

  /**
   * Merges {@code news} into the replica and returns its bucket, which then contains everything
   * that this copy has. Without a replica, returns {@code news}.
   */
  private ReplicatedBucket merged(Bucket news, Optional<UnaryOperator<Bucket>> target) {
    Bucket all = target.map(each -> each.apply(news)).orElse(news);
    return new ReplicatedBucket(all, target);
  }

  @Override
  public Optional<BucketDelta> deltaData() {
    return Optional.empty();
  }

  @Override
  public DeltaReplicatedData resetDelta() {
    return this;
  }

  @Override
  public Optional<ReplicatedDelta> deltaSince(ReplicatedData stored) {
    Bucket news = bucket.deltaSince(((ReplicatedBucket) stored).bucket);
    return news.equals(Bucket.EMPTY) ? Optional.empty() : Optional.of(new BucketDelta(news));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ReplicatedBucket that && bucket.equals(that.bucket);
  }

  @Override
  public int hashCode() {
    return bucket.hashCode();
  }

  @Override
  public String toString() {
    return bucket.toString();
  }
}
