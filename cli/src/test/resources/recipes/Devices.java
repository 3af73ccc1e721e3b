import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.core.program.PerWorker;

/** The devices belong to the worker, also if a task runs in one of its child JVMs. */
static int renderOnGpu(int frame) throws IOException {
  ProcessHandle self = ProcessHandle.current();
  boolean isChild = Files.readString(Path.of("/proc/self/cmdline")).contains("ChildMain");
  use((isChild ? self.parent().orElseThrow() : self).pid());
  return frame;
}

void main() throws IOException {
  try (var cluster = Cusinart.connect()) {
    // snippet: ToolsCookbookTest#devices
    // Only blocking tasks exceed the two permits on a machine with two processors.
    var blocking = DistributedComputation.blocking(render);
    var frames = range(48).stream().map(frame -> cluster.engine().submit(blocking, frame, onGpuNodes)).toList();
    IO.println(frames.stream().map(TaskHandle::join).distinct().count() + " frames");
    IO.println("at most " + mostAtOnce() + " at once");
  }
}
