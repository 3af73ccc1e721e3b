package io.cusinart.sharding.internal.replica;

import io.cusinart.sharding.internal.files.FileSource;
import io.cusinart.sharding.internal.protocol.ReadRequest;
import io.cusinart.sharding.raft.RaftMember;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The other members of a replica's group, as sources of its files. Thread-safe. */
record GroupFileSource(
    ReplicaContext.Network network, int shard, long self, Supplier<ReplicaStatus> status)
    implements FileSource {

  @Override
  public List<Long> members() {
    ReplicaStatus now = status.get();
    return Stream.concat(Stream.of(now.leader()), now.configuration().members().stream())
        .filter(each -> each != self && each != RaftMember.NOBODY)
        .distinct()
        .toList();
  }

  @Override
  public CompletionStage<byte[]> fetch(long member, String file, long position, int length) {
    return network.fetch(member, new ReadRequest.Fetch(shard, file, position, length));
  }
}
