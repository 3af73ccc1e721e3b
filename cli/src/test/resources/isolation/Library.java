import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** The plugin of CrashingInputsIT. Its object calls System.exit on a thread of its own if asked. */
public class Library implements NodePlugin {
  @Override
  public void start(KernelServices node) {
    UnaryOperator<String> library = request -> {
      if (request.equals("exit")) {
        new Thread(() -> System.exit(1)).start();
        new CompletableFuture<>().join();
      }
      return "worker";
    };
    node.provide(UnaryOperator.class, library);
  }
}
