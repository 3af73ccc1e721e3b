package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Fuzz;
import io.cusinart.core.Golden;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.CausalContext;
import io.cusinart.state.crdt.EncodedValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the encoding of requests and replies between replicas. */
final class PeerWireTest {

  private static final MessageCodec<PeerRequest> REQUESTS = PeerWire.PROTOCOL.requests();
  private static final MessageCodec<ReplicaReply> REPLIES = PeerWire.PROTOCOL.replies();
  private static final Golden GOLDEN = Golden.of("state-peers.txt");

  private static final ReplicaRequest NEWS =
      new ReplicaRequest(1_500, new EncodedValue(new byte[] {1, 2}));
  private static final StateToken SOURCES = StateToken.of(-2, 9).merge(StateToken.of(3, 4));
  private static final ReplicaRequest NEWS_WITH_SOURCES =
      new ReplicaRequest(7, NEWS.news(), SOURCES);
  private static final ReplicaRequest WHOLE = new ReplicaRequest(7, new EncodedValue(new byte[0]));
  private static final CausalContext DOTS =
      CausalContext.NONE.with(new CausalContext.Range(5, 1, 3));
  private static final PeerRequest LIST_EMPTY =
      new ReplicaRequest(0, EncodedValue.EMPTY, true, 0, CausalContext.NONE);
  private static final PeerRequest READ =
      new ReplicaRequest(7, EncodedValue.EMPTY, false, -3, DOTS);
  private static final PeerRequest CHANGES =
      new PeerRequest.Changes(-2, 8, 9, 7, List.of(NEWS, NEWS));
  private static final PeerRequest RETIRE = new PeerRequest.Retire(DOTS);
  private static final ReplicaReply BUCKET = new ReplicaReply("", new EncodedValue(new byte[] {3}));
  private static final ReplicaReply REFUSED = ReplicaReply.refused("no room");

  private static <M> byte[] bytes(MessageCodec<M> codec, M message) {
    ByteBuf target = Unpooled.buffer();
    codec.write(message, new ProtobufWriter(target));
    return ByteBufUtil.getBytes(target);
  }

  private static <M> void check(String name, MessageCodec<M> codec, M message) {
    GOLDEN.check(
        name,
        bytes(codec, message),
        bytes -> assertThat(codec.read(new ProtobufReader(bytes))).isEqualTo(message));
  }

  @Test
  void requestsAndRepliesOfReplicasKeepTheirEncoding() {
    check("News", REQUESTS, NEWS);
    check("Whole", REQUESTS, WHOLE);
    check("Bucket", REPLIES, BUCKET);
    check("Refused", REPLIES, REFUSED);
    check("ListEmpty", REQUESTS, LIST_EMPTY);
    check(
        "Listing",
        REPLIES,
        ReplicaReply.listing(BitSet.valueOf(new long[] {0x105}), EncodedValue.EMPTY, 0));
    check("Read", REQUESTS, READ);
    check(
        "ReadByChecksum",
        REQUESTS,
        new ReplicaRequest(7, EncodedValue.EMPTY, false, 1, DOTS, -3, StateToken.NONE));
    check("Changes", REQUESTS, CHANGES);
    check("Flush", REQUESTS, new PeerRequest.Flush(-2));
    check("Pull", REQUESTS, new PeerRequest.Pull(-2, 7));
    check("Retire", REQUESTS, RETIRE);
    check("Digests", REPLIES, ReplicaReply.listing(new BitSet(), new EncodedValue(new byte[8]), 9));
    check(
        "Part",
        REPLIES,
        ReplicaReply.of(
            new BucketDiff(Bucket.EMPTY.withContext(DOTS), true), true, StateToken.NONE));
    check("NewsWithSources", REQUESTS, NEWS_WITH_SOURCES);
    check(
        "BucketWithSources",
        REPLIES,
        ReplicaReply.of(new BucketDiff(Bucket.EMPTY.withContext(DOTS), false), false, SOURCES));
  }

  /** Turns red when the limit is left to the channel, which would then send no reply. */
  @Test
  void requestForATooLargeBucketIsRefusedWithTheReason() {
    List<CausalContext.Range> ranges =
        IntStream.range(0, 400_000).mapToObj(each -> new CausalContext.Range(each, 1, 1)).toList();

    ReplicaReply answer =
        ReplicaReply.of(
            new BucketDiff(Bucket.EMPTY.withContext(CausalContext.of(ranges)), false),
            false,
            StateToken.NONE);

    assertThat(answer.refusal())
        .contains("more than the 4,194,304 of a message: it has the ids of 400,000 nodes");
    assertThat(answer.bucket().size()).isZero();
  }

  private static Fuzz fuzz() {
    return Fuzz.of(
            "state-peers",
            ProtocolFailure.class,
            bytes -> assertThat(REQUESTS.read(new ProtobufReader(bytes))).isNotNull())
        .with(
            Stream.of(NEWS, NEWS_WITH_SOURCES, WHOLE, LIST_EMPTY, READ, CHANGES, RETIRE)
                .map(each -> bytes(REQUESTS, each)));
  }

  @Test
  void malformedMessagesBetweenReplicasAreRejected() throws InterruptedException {
    fuzz().quickly();
  }

  @Test
  @Tag("long")
  void aMillionMalformedMessagesBetweenReplicasAreRejected() throws InterruptedException {
    fuzz().longer();
  }
}
