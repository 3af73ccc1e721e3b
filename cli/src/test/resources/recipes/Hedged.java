import io.cusinart.api.*;
import io.cusinart.core.Cusinart;

/** The first call never returns, so only a second copy can complete the task. */
static int lookUp(int key) throws Exception {
  if (effect("slow").toFile().createNewFile()) {
    new CountDownLatch(1).await();
  }
  return key + 1;
}

/** Only a task with a declared or measured cost can be late. */
record LookUp() implements DistributedComputation<Integer, Integer> {
  @Override
  public Integer execute(Integer key, TaskContext task) throws Exception {
    return lookUp(key);
  }

  @Override
  public ComputationCost estimateCost(Integer key) {
    return ComputationCost.cpu(Duration.ofMillis(5)).asBlocking();
  }
}

void main() {
  try (var cluster = Cusinart.connect()) {
    ExecutionEngine engine = cluster.engine();
    var lookUp = new LookUp();
    // snippet: CookbookTest#hedged
    IO.println(handle.join());
  }
}
