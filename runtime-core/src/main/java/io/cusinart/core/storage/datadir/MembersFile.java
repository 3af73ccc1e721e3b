package io.cusinart.core.storage.datadir;

import io.cusinart.core.settings.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's port and the addresses of the other members that it knew last, in the file {@code
 * members}. Thread-safe; updates do not block.
 *
 * <p>The file only helps to find the cluster after a restart. If it cannot be read, it is treated
 * as empty and a warning is logged; if it cannot be written, the next update tries again.
 */
public final class MembersFile {

  static final String FILE = "members";

  private static final Logger LOG = LoggerFactory.getLogger(MembersFile.class);
  private static final String PORT = "port ";
  private static final String MEMBER = "member ";

  /**
   * The contents of the file. Immutable.
   *
   * @param port the node's port; 0 if unknown
   * @param others the addresses of the other members, sorted
   */
  public record Memory(int port, List<HostPort> others) {

    /** No port and no members. */
    public static final Memory NONE = new Memory(0, List.of());

    public Memory {
      others = List.copyOf(others);
    }

    private String text() {
      var lines = new ArrayList<String>();
      lines.add("# Whom this node asks for its cluster when it is started again.");
      lines.add(PORT + port);
      others.forEach(each -> lines.add(MEMBER + each));
      return String.join("\n", lines) + "\n";
    }

    private static Memory parse(String text) {
      int port = 0;
      var others = new ArrayList<HostPort>();
      for (String line : text.lines().toList()) {
        if (line.startsWith(PORT)) {
          port = number(line.substring(PORT.length()));
        } else if (line.startsWith(MEMBER)) {
          HostPort.parse(line.substring(MEMBER.length())).ifPresent(others::add);
        }
      }
      return new Memory(port, others);
    }

    private static int number(String text) {
      return HostPort.parse("h:" + text).map(HostPort::port).orElse(0);
    }
  }

  private final Path path;
  private final AtomicFile file;
  private final AtomicReference<Memory> current;
  private final AtomicReference<Memory> written;
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(Thread.ofVirtual().name("cusinart-members").factory());

  MembersFile(Path directory) {
    this.path = directory.resolve(FILE);
    this.file = new AtomicFile(path);
    this.current = new AtomicReference<>(read());
    this.written = new AtomicReference<>(current.get());
  }

  private Memory read() {
    try {
      Optional<String> text = file.read();
      return text.map(Memory::parse).orElse(Memory.NONE);
    } catch (IOException unreadable) {
      LOG.warn("[{}] cannot be read; the node only asks its seeds", path, unreadable);
      return Memory.NONE;
    }
  }

  /** Returns the current contents: at first those that the node's previous run has left. */
  public Memory memory() {
    return current.get();
  }

  /** Records the node's port. */
  public void port(int port) {
    update(before -> new Memory(port, before.others()));
  }

  /** Records the addresses of the other members. */
  public void others(Collection<HostPort> others) {
    var sorted = new TreeSet<HostPort>(Comparator.comparing(HostPort::toString));
    sorted.addAll(others);
    update(before -> new Memory(before.port(), List.copyOf(sorted)));
  }

  private void update(UnaryOperator<Memory> change) {
    Memory before = current.getAndUpdate(change);
    if (!current.get().equals(before)) {
      try {
        writer.execute(this::write);
      } catch (RejectedExecutionException _) {
        // The node is stopping and has already closed the file, so this update is dropped.
      }
    }
  }

  private void write() {
    Memory last = current.get();
    if (last.equals(written.get())) {
      return;
    }
    try {
      file.replace(last.text().getBytes(StandardCharsets.UTF_8));
      written.set(last);
    } catch (UncheckedIOException failed) {
      LOG.warn("[{}] could not be written: {}", path, failed.toString());
    }
  }

  /** Waits up to two seconds for pending updates to be written. Later updates are ignored. */
  void close() {
    writer.shutdown();
    try {
      var _ = writer.awaitTermination(2, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
