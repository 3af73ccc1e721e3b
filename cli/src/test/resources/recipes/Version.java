import io.cusinart.api.*;
import io.cusinart.core.Cusinart;

static String render(TaskContext task) {
  return task.node().value();
}

void main() {
  try (var cluster = Cusinart.connect()) {
    ExecutionEngine engine = cluster.engine();
    DistributedComputation<Integer, String> render = (_, task) -> render(task);
    List<Integer> pages = range(200);
    String version = "1.4";
    // snippet: ReplicasCookbookTest#version
    IO.println(results.size() + " pages, " + Collections.frequency(results, "old") + " of the old version");
  }
}
