// Calls a service on the other nodes of this JVM: ./cusinart submit examples/Greeter.java

// tag::program
import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.*;

record Text(String value) {}

PeerClient<Text, Text> startService(KernelServices node) {
  var protocol = PeerProtocol.of("greeter", RecordCodec.of(Text.class), RecordCodec.of(Text.class));
  return node.peers().register(
      protocol, PeerHandler.blocking((from, name) -> new Text("Hello, " + name.value() + " of " + from)));
}

void main() {
  try (var cluster = Cusinart.local(2)) {
    var clients = cluster.nodes().stream().map(node -> startService(node.services())).toList();
    var replies = clients.getFirst().broadcast(new Text("Ada"));
    replies.forEach((peer, reply) -> IO.println(peer + ": " + Stages.join(reply).value()));
  }
}
// end::program
