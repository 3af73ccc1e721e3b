import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.sharding.entity.*;

// snippet: ReplicasCookbookTest#ticks

void main() throws IOException {
  try (var one = Cusinart.connect();
      var other = Cusinart.connect()) {
    var replicas = List.of(Entities.open(one.services()), Entities.open(other.services()));
    for (long tick : List.of(1L, 2L, 3L, 4L, 5L)) {
      replicas.parallelStream().filter(each -> isFirst(each, tick)).forEach(_ -> log(tick));
    }
    IO.println("first for the ticks " + logged());
  }
}
