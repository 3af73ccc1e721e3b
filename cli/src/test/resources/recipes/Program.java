import io.cusinart.api.*;
import io.cusinart.core.Cusinart;

// snippet: ToolsCookbookTest#program

void main() {
  try (var cluster = Cusinart.connect()) {
    var commands = Stream.of("a", "b", "c", "d", "e", "f").map(word -> List.of("printf", word)).toList();
    IO.println(cluster.engine().mapAll(new RunProgram(), commands));
  }
}
