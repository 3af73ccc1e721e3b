import io.cusinart.api.*;
import io.cusinart.core.Cusinart;

static class Ledger {
  static boolean enter(String key, int cents) {
    try {
      return confirm(effect(key + "=" + cents).toFile().createNewFile());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** A kill here comes after the effect, and before the task's result. */
  static boolean confirm(boolean isNew) {
    return isNew;
  }
}

// snippet: CookbookTest#idempotent

void main() {
  try (var cluster = Cusinart.connect()) {
    ExecutionEngine engine = cluster.engine();
    range(30).stream().map(_ -> engine.submit(new Charge(), 250)).toList().forEach(TaskHandle::join);
    String[] entries = effect("").toFile().list();
    int cents = Stream.of(entries).mapToInt(entry -> Integer.parseInt(entry.split("=")[1])).sum();
    IO.println(entries.length + " charges of " + cents + " cents");
  }
}
