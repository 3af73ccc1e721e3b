import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.sharding.entity.*;

// snippet: ReplicasCookbookTest#semaphore

static boolean sendToPartner(int order) {
  use("partner");
  return true;
}

void main() throws IOException {
  try (var cluster = Cusinart.connect()) {
    Options patient = Options.DEFAULT.withDelivery(Delivery.atLeastOnce(100));
    var calls =
        range(12).stream().map(order -> cluster.engine().submit(new CallPartner(), order, patient)).toList();
    IO.println(calls.stream().filter(TaskHandle::join).count() + " orders");
    IO.println("more than 2 at once: " + (mostAtOnce() > 2));
  }
}
