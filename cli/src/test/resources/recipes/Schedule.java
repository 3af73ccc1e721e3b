import io.cusinart.api.*;
import io.cusinart.core.Cusinart;

record SendReport() implements DistributedComputation<Instant, Boolean> {
  @Override
  public Boolean execute(Instant hour, TaskContext task) {
    return log(hour.getEpochSecond() / 3600);
  }
}

static TaskHandle<Boolean> onTick(ExecutionEngine engine, Instant now) {
  // snippet: ReplicasCookbookTest#schedule
  return sent;
}

void main() throws IOException {
  try (var early = Cusinart.connect();
      var late = Cusinart.connect()) {
    for (int hour = 1; hour <= 5; hour++) {
      Instant tick = Instant.ofEpochSecond(3600 * hour);
      List.of(onTick(early.engine(), tick.minusSeconds(1)), onTick(late.engine(), tick.plusSeconds(1)))
          .forEach(TaskHandle::join);
    }
    IO.println("reports of the hours " + logged());
  }
}
