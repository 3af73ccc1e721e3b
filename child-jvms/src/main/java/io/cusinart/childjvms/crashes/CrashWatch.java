package io.cusinart.childjvms.crashes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.cusinart.core.execution.RunningAttempt;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a submitter that its task is crashing this JVM. The other threads of a JVM keep running
 * while it writes its crash report, so a thread that watches that file has time for one message.
 * The crashing thread waits for nothing: if the process ends first, its end looks like a kill.
 * Confined to its own thread.
 */
public final class CrashWatch {
  private static final Logger LOG = LoggerFactory.getLogger(CrashWatch.class);

  /** The systems that report a write at once, and whose signals {@link AbortHandler} knows. */
  private static final Set<String> SYSTEMS = Set.of("Linux amd64", "Linux aarch64");

  /** The interval in which an abort is noticed whose report is stuck before its first line. */
  private static final long POLL_MILLIS = 1_000;

  private final long pid = ProcessHandle.current().pid();
  private final Supplier<List<RunningAttempt>> attempts;
  private final AbortHandler aborts = new AbortHandler();
  private final Path report =
      CrashReport.fileOf(
              ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                  .getVMOption("ErrorFile")
                  .getValue(),
              pid)
          .toAbsolutePath();

  private CrashWatch(Supplier<List<RunningAttempt>> attempts) {
    this.attempts = attempts;
  }

  /** Watches for a crash in the thread of one of these attempts, for the life of the process. */
  public static void start(Supplier<List<RunningAttempt>> attempts) {
    if (SYSTEMS.contains(System.getProperty("os.name") + " " + System.getProperty("os.arch"))) {
      Thread.ofPlatform()
          .daemon()
          .name("cusinart-crash-watch")
          .start(() -> new CrashWatch(attempts).run());
    }
  }

  private void run() {
    // Without a report, as with /dev/null, there is nothing to read.
    if (Files.exists(report) && !Files.isRegularFile(report)) {
      return;
    }
    try (WatchService files = report.getFileSystem().newWatchService()) {
      var _ = report.resolveSibling(".").register(files, ENTRY_MODIFY);
      aborts.install();
      // Loads the classes now, because a crash leaves only some milliseconds.
      var _ = CrashReport.crashingThread("", pid);
      var _ = attempts.get();
      notifySubmitter(awaitCrashingThread(files));
    } catch (IOException | InterruptedException failed) {
      LOG.info("A crash of this JVM cannot name its task, because of [{}]", failed.toString());
    } finally {
      // The JVM ends its own report with an abort, which needs no second report.
      aborts.uninstall();
      aborts.limitAbort();
    }
  }

  private String awaitCrashingThread(WatchService files) throws IOException, InterruptedException {
    while (true) {
      WatchKey key = files.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
      aborts.limitAbort();
      if (key != null && takeWritesToReport(key)) {
        Optional<String> thread =
            CrashReport.crashingThread(new String(Files.readAllBytes(report), UTF_8), pid);
        if (thread.isPresent()) {
          return thread.get();
        }
      }
    }
  }

  private boolean takeWritesToReport(WatchKey key) {
    boolean written = false;
    for (WatchEvent<?> event : key.pollEvents()) {
      written |= event.context() instanceof Path name && report.endsWith(name);
    }
    var _ = key.reset();
    return written;
  }

  /** Names no task if several have given their threads the same name. */
  private void notifySubmitter(String crashingThread) {
    var named = new ArrayList<RunningAttempt>();
    for (RunningAttempt attempt : attempts.get()) {
      Optional<Thread> thread = attempt.thread();
      if (thread.isPresent() && CrashReport.runsOn(thread.get(), crashingThread)) {
        named.add(attempt);
      }
    }
    if (named.size() == 1) {
      named.getFirst().reportCrash();
    }
  }
}
