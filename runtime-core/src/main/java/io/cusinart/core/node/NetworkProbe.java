package io.cusinart.core.node;

import io.cusinart.core.internal.seeds.AddressProbe;
import io.cusinart.core.internal.seeds.SeedResolver;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The {@link AddressProbe} of a running node. Thread-safe. */
final class NetworkProbe implements AddressProbe {

  private final NodeSettings settings;
  private final StreamManager streams;

  NetworkProbe(NodeSettings settings, StreamManager streams) {
    this.settings = settings;
    this.streams = streams;
  }

  @Override
  public Optional<Listing> findOwnListing() {
    String own = new HostPort(settings.host(), settings.port()).toString();
    return settings.seeds().stream()
        .map(HostPort::of)
        .filter(SeedResolver::isName)
        .map(seed -> new Listing(seed.toString(), SeedResolver.numericAddressesOf(seed)))
        .filter(each -> each.addresses().contains(own))
        .findFirst();
  }

  @Override
  public CompletionStage<Answer> connectTo(String address) {
    return CompletableFuture.completedStage(address)
        .thenApply(HostPort::of)
        .thenCompose(this::connect)
        .exceptionally(_ -> Answer.UNREACHABLE);
  }

  private CompletionStage<Answer> connect(HostPort address) {
    InetSocketAddress resolved = NodeClient.resolve(address);
    boolean local =
        resolved.getAddress().isLoopbackAddress()
            || address.equals(new HostPort(settings.host(), address.port()));
    return streams
        .probe(resolved)
        .thenApply(found ->
            switch (found) {
              case ACCEPTS -> Answer.ACCEPTED;
              case REFUSES -> local ? Answer.CLOSED : Answer.UNREACHABLE;
              case SILENT -> Answer.UNREACHABLE;
            });
  }
}
