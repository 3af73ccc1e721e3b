package io.cusinart.sharding.internal.client;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.Peers;
import io.cusinart.core.services.Registration;
import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.protocol.FileCheck;
import io.cusinart.sharding.internal.protocol.ReadRequest;
import io.cusinart.sharding.internal.protocol.ReadRequestCodec;
import io.cusinart.sharding.internal.protocol.ShardReply;
import io.cusinart.sharding.internal.protocol.ShardReplyCodec;
import io.cusinart.sharding.internal.protocol.SizeLimits;
import io.cusinart.sharding.internal.replica.LocalReplicas;
import io.cusinart.sharding.internal.replica.ShardReplica;
import io.cusinart.sharding.raft.RaftMember;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries the requests that need no leader: watches, checks, and the parts of files that replicas
 * copy. They have a protocol of their own, so that they never delay heartbeats. Thread-safe.
 */
public final class ReplicaReads implements PeerHandler<ReadRequest, ShardReply> {

  private static final Duration MAX_WAIT = Duration.ofMinutes(1);
  private static final Duration REPLY_MARGIN = Duration.ofSeconds(2);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
  private static final PeerProtocol.Limits LIMITS =
      new PeerProtocol.Limits(
          Duration.ofSeconds(20), 20_000, SizeLimits.MAX_MESSAGE_BYTES, 64L << 20);

  private final String name;
  private final ShardRouter router;
  private final MemberDirectory directory;
  private final LocalReplicas replicas;
  private final AtomicLong fetchedBytes = new AtomicLong();
  private volatile @Nullable PeerClient<ReadRequest, ShardReply> peers;

  public ReplicaReads(
      String name, ShardRouter router, MemberDirectory directory, LocalReplicas replicas) {
    this.name = name;
    this.router = router;
    this.directory = directory;
    this.replicas = replicas;
  }

  /** Starts to exchange requests with other nodes. */
  public Registration register(Peers protocols) {
    PeerClient<ReadRequest, ShardReply> client =
        protocols.register(
            new PeerProtocol<>(
                name + "-reads", new ReadRequestCodec(), new ShardReplyCodec(), LIMITS),
            this);
    peers = client;
    return client;
  }

  /** Asks the local replica, the leader and the other members in turn, until one accepts. */
  public CompletionStage<byte[]> watch(int shard, byte[] query, Duration wait) {
    if (wait.isNegative() || wait.compareTo(MAX_WAIT) > 0) {
      throw new IllegalArgumentException(
          "the wait of a watch must be 0 to %s but is %s".formatted(MAX_WAIT, wait));
    }
    if (query.length > SizeLimits.MAX_REQUEST_BYTES) {
      return CompletableFuture.failedStage(SizeLimits.requestTooLarge(query));
    }
    List<Long> members =
        Stream.concat(
                Stream.of(directory.self(), router.leaderOf(shard)),
                router.candidatesOf(shard).stream())
            .filter(each -> each != RaftMember.NOBODY)
            .distinct()
            .toList();
    return ask(
        new ReadRequest.Watch(shard, query, wait.toMillis()),
        members,
        new RuntimeFailure.Unavailable(
            "no replica of shard %d accepts a watch now".formatted(shard), RETRY_AFTER));
  }

  /** Fails with {@code otherwise} if no member answers, or with the damage that one has found. */
  private CompletionStage<byte[]> ask(
      ReadRequest.Watch watch, List<Long> members, RuntimeFailure otherwise) {
    if (members.isEmpty()) {
      return CompletableFuture.failedStage(otherwise);
    }
    List<Long> rest = members.subList(1, members.size());
    return send(members.getFirst(), watch, REPLY_MARGIN.plusMillis(watch.waitMillis()))
        .handle((reply, failed) ->
            switch (failed == null ? reply : PeerClient.causeOf(failed)) {
              case ShardReply.Result(byte[] data) -> CompletableFuture.completedStage(data);
              case RuntimeFailure.Indeterminate _ -> CompletableFuture.completedStage(new byte[0]);
              case RuntimeFailure.Invalid invalid -> CompletableFuture.<byte[]>failedStage(invalid);
              case RuntimeFailure.Corrupt damage -> ask(watch, rest, damage);
              default -> ask(watch, rest, otherwise);
            })
        .thenCompose(next -> next);
  }

  /** Reads a part of a file from another member. */
  public CompletionStage<byte[]> fetch(long member, ReadRequest.Fetch part) {
    CompletionStage<ShardReply> reply =
        member == directory.self() ? unavailable() : send(member, part, LIMITS.timeout());
    return reply.thenCompose(each -> {
      if (each instanceof ShardReply.Result(byte[] data) && data.length == part.length()) {
        fetchedBytes.addAndGet(data.length);
        return CompletableFuture.completedStage(data);
      }
      return unavailable();
    });
  }

  /** Asks a member for the progress of a check. */
  public CompletionStage<FileCheck> check(long member, ReadRequest.Check check) {
    return send(member, check, REPLY_MARGIN)
        .thenCompose(reply ->
            reply instanceof ShardReply.Result(byte[] data)
                ? CompletableFuture.completedStage(FileCheck.decode(data))
                : unavailable());
  }

  /** Returns the size of all parts of files that this node has fetched. */
  public long fetchedBytes() {
    return fetchedBytes.get();
  }

  private CompletionStage<ShardReply> send(long member, ReadRequest request, Duration timeout) {
    if (member == directory.self()) {
      return serve(request);
    }
    PeerId peer = directory.peerOf(member);
    PeerClient<ReadRequest, ShardReply> client = peers;
    return peer == null || client == null ? unavailable() : client.call(peer, request, timeout);
  }

  private static <T> CompletionStage<T> unavailable() {
    return CompletableFuture.failedStage(
        new RuntimeFailure.Unavailable("the member cannot answer now", RETRY_AFTER));
  }

  @Override
  public CompletionStage<ShardReply> onRequest(PeerId from, ReadRequest request) {
    return serve(request);
  }

  private CompletionStage<ShardReply> serve(ReadRequest request) {
    ShardReplica replica = replicas.get(request.shard());
    if (replica == null || directory.isOutnumbered()) {
      return request instanceof ReadRequest.Check
          ? unavailable()
          : CompletableFuture.completedStage(new ShardReply.NotLeader(RaftMember.NOBODY));
    }
    return switch (request) {
      case ReadRequest.Watch watch -> replica.watch(watch);
      case ReadRequest.Fetch(int _, String file, long position, int length) ->
          replica.files().serve(file, position, length).thenApply(ShardReply.Result::new);
      case ReadRequest.Check(int _, long leaving) ->
          CompletableFuture.completedStage(
              new ShardReply.Result(replica.files().check(leaving).encode()));
    };
  }
}
