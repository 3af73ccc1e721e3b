package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.harness.RaftPeer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.netty.NettyConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.TimeDuration;

/**
 * Apache Ratis, with commands handed to the leader within its process, which is its fastest way. It
 * has the election timeouts of this project and remembers replies for 5 s, so that they fit into
 * the heap; all else is as it comes.
 */
public final class RatisPeer implements RaftPeer {

  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));

  @Override
  public Replica start(MemberAddress address, boolean batching) throws IOException {
    var members =
        IntStream.rangeClosed(1, address.members())
            .mapToObj(i ->
                org.apache.ratis.protocol.RaftPeer.newBuilder()
                    .setId("m" + i)
                    .setAddress(address.addresses().get(i - 1))
                    .build())
            .toList();
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(address.name()))
            .setGroup(RaftGroup.valueOf(GROUP, members))
            .setProperties(propertiesOf(address))
            .setStateMachine(new CommandCounter())
            .build();
    server.start();
    var replica =
        new RatisReplica(server.getDivision(GROUP), ClientId.randomId(), new AtomicLong());
    return batching ? new BatchingReplica(replica) : replica;
  }

  private static RaftProperties propertiesOf(MemberAddress address) {
    var properties = new RaftProperties();
    RaftConfigKeys.Rpc.setType(
        properties, SupportedRpcType.valueOfIgnoreCase(System.getProperty("ratis.rpc")));
    NettyConfigKeys.Server.setHost(properties, MemberAddress.HOST);
    NettyConfigKeys.Server.setPort(properties, address.port());
    GrpcConfigKeys.Server.setHost(properties, MemberAddress.HOST);
    GrpcConfigKeys.Server.setPort(properties, address.port());
    RaftServerConfigKeys.setStorageDir(properties, List.of(address.directory().toFile()));
    RaftServerConfigKeys.Rpc.setTimeoutMin(
        properties, TimeDuration.valueOf(1_500, TimeUnit.MILLISECONDS));
    RaftServerConfigKeys.Rpc.setTimeoutMax(
        properties, TimeDuration.valueOf(2_250, TimeUnit.MILLISECONDS));
    RaftServerConfigKeys.RetryCache.setExpiryTime(
        properties, TimeDuration.valueOf(5, TimeUnit.SECONDS));
    return properties;
  }

  private record RatisReplica(RaftServer.Division division, ClientId client, AtomicLong calls)
      implements Replica {

    @Override
    public boolean leads() {
      return division.getInfo().isLeaderReady();
    }

    @Override
    public CompletionStage<?> submit(byte[] command) {
      RaftClientRequest request =
          RaftClientRequest.newBuilder()
              .setClientId(client)
              .setServerId(division.getId())
              .setGroupId(GROUP)
              .setCallId(calls.incrementAndGet())
              .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(command)))
              .setType(RaftClientRequest.writeRequestType())
              .build();
      try {
        return division
            .getRaftServer()
            .submitClientRequestAsync(request)
            .thenAccept(reply -> {
              if (!reply.isSuccess()) {
                throw new CompletionException(reply.getException());
              }
            });
      } catch (IOException failed) {
        return CompletableFuture.failedStage(failed);
      }
    }
  }

  private static final class CommandCounter extends BaseStateMachine {

    private long count;

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
      var entry = transaction.getLogEntry();
      int commands = entry.getStateMachineLogEntry().getLogData().size() / COMMAND_BYTES;
      ByteBuffer replies = ByteBuffer.allocate(commands * Long.BYTES);
      while (replies.hasRemaining()) {
        replies.putLong(++count);
      }
      updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
      return CompletableFuture.completedFuture(
          Message.valueOf(UnsafeByteOperations.unsafeWrap(replies.array())));
    }
  }
}
