import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.core.program.PerWorker;

/** Stands for an embedded database, which only one process can open. */
static class Database implements AutoCloseable {
  private FileChannel file;

  synchronized void open(NodeId worker) throws IOException {
    if (file == null) {
      var opened = FileChannel.open(effect(worker + ".db"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      Objects.requireNonNull(opened.tryLock(), "the database is locked by another process");
      file = opened;
    }
  }

  @Override
  public synchronized void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}

static int query(Database database, int key, TaskContext task) throws IOException {
  database.open(task.node());
  use(task.node());
  return key;
}

void main() {
  try (var cluster = Cusinart.connect()) {
    PerWorker<Database> databases = PerWorker.of(Database::new);
    DistributedComputation<Integer, Integer> query = (key, task) -> query(databases.get(task), key, task);
    IO.println("first job: " + cluster.engine().mapAll(query, range(30)).size());
    IO.println("second job: " + cluster.engine().mapAll(query, range(30)).size());
  }
}
