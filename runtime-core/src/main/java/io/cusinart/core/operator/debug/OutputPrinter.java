package io.cusinart.core.operator.debug;

import io.cusinart.api.Stages;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Prints the output of a client's tasks, each line with the name of its worker. Thread-safe. */
public final class OutputPrinter {
  private static final Duration DROP_REPORT_DELAY = Duration.ofSeconds(1);
  private static final Duration LAST_COUNT_TIMEOUT = Duration.ofSeconds(1);

  private final KernelServices kernel;
  private final Map<String, OutputMessage> dropped = new TreeMap<>();

  /** The latest incarnation of each worker that has sent output, by name. */
  private final Map<String, PeerId> workers = new ConcurrentHashMap<>();

  private OutputPrinter(KernelServices kernel) {
    this.kernel = kernel;
  }

  /** Starts the service of a client, which lasts as long as the client. */
  public static void start(KernelServices kernel) {
    var printer = new OutputPrinter(kernel);
    PeerClient<OutputMessage, OutputMessage> peers =
        kernel.peers().register(OutputMessage.PROTOCOL, PeerHandler.blocking(printer::print));
    var _ = kernel.beforeLeaving(() -> printer.reportLastDropped(peers));
  }

  /** Asks the workers for their counts first, because no task waits until those are sent. */
  private void reportLastDropped(PeerClient<OutputMessage, OutputMessage> peers) {
    workers.values().stream()
        .filter(each -> kernel.membership().now().member(each.incarnation()).isPresent())
        .map(each -> peers.call(each, OutputMessage.EMPTY, LAST_COUNT_TIMEOUT))
        .map(reply -> reply.exceptionally(_ -> OutputMessage.EMPTY))
        .toList()
        .forEach(Stages::join);
    reportDropped();
  }

  /** Writes consecutive lines of one stream together, because each write is a system call. */
  private static void printLines(String worker, List<OutputMessage.Line> lines) {
    var text = new StringBuilder();
    for (int i = 0; i < lines.size(); i++) {
      OutputMessage.Line line = lines.get(i);
      text.append('[').append(worker).append("] ").append(line.text());
      if (i + 1 < lines.size() && lines.get(i + 1).error() == line.error()) {
        text.append(System.lineSeparator());
      } else {
        (line.error() ? System.err : System.out).println(text);
        text.setLength(0);
      }
    }
  }

  private synchronized OutputMessage print(PeerId worker, OutputMessage message) {
    workers.put(worker.toString(), worker);
    printLines(worker.toString(), message.lines());
    if (message.dropped() > 0) {
      if (dropped.isEmpty()) {
        var _ =
            kernel
                .scheduler()
                .after(DROP_REPORT_DELAY, () -> Thread.startVirtualThread(this::reportDropped));
      }
      dropped.merge(worker.toString(), message, OutputMessage::plusDropped);
    }
    return OutputMessage.EMPTY;
  }

  private synchronized void reportDropped() {
    dropped.forEach((worker, counts) -> System.err.println(describeDropped(worker, counts)));
    dropped.clear();
  }

  static String describeDropped(String worker, OutputMessage counts) {
    var causes = new StringJoiner(", and ");
    if (counts.undelivered() > 0) {
      causes.add(counts.undelivered() + " could not be sent to this program in time");
    }
    if (counts.dropped() > counts.undelivered()) {
      causes.add(
          "%s exceeded the limit of %s per second"
              .formatted(counts.dropped() - counts.undelivered(), OutputSender.LINES_PER_SECOND));
    }
    return "[%s] lines of task output were dropped: %s; see `cusinart logs %s`"
        .formatted(worker, causes, worker);
  }
}
