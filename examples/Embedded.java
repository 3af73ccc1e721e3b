// Gives tasks an object of the application that embeds their node: ./cusinart submit examples/Embedded.java

// tag::program
import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.*;
import io.cusinart.core.settings.NodeSettings;

record Catalog(Map<Long, String> titles) {}

void main() {
  var catalog = new Catalog(Map.of(1L, "teapot"));
  NodeHooks hooks = NodeHooks.NONE.withServiceLookup(type -> Optional.of(catalog).filter(type::isInstance));
  try (var node = Cusinart.start(NodeSettings.defaults(), Extensions.NONE, hooks)) {
    DistributedComputation<Long, String> find = (id, task) -> task.service(Catalog.class).titles().get(id);
    IO.println(node.engine().submit(find, 1L).join());
  }
}
// end::program
