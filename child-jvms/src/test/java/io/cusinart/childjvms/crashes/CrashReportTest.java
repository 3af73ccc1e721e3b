package io.cusinart.childjvms.crashes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The head of a crash report. {@code CrashingInputsIT} reads those of real workers. */
final class CrashReportTest {
  private static final String HEAD =
      """
      # A fatal error has been detected by the Java Runtime Environment:
      #
      #  SIGSEGV (0xb) at pc=0x00007fe190dc6ad8, pid=150, tid=161

      ---------------  T H R E A D  ---------------

      Current thread (0x00007fe1882cbc60):  JavaThread "a "b" c" daemon [_thread_in_native, id=161]
      """;

  @Test
  void reportNamesItsThreadOnceTheNameIsComplete() {
    int complete = HEAD.indexOf("in_native");
    for (int length = 0; length <= HEAD.length(); length++) {
      assertThat(CrashReport.crashingThread(HEAD.substring(0, length), 150).orElse(""))
          .isEqualTo(length < complete ? "" : "a \"b\" c");
    }
  }

  @Test
  void reportOfAnotherProcessOrOfACollectorNamesNoThread() {
    assertThat(CrashReport.crashingThread(HEAD, 15)).isEmpty();
    assertThat(CrashReport.crashingThread(HEAD.replace("JavaThread", "VMThread"), 150)).isEmpty();
  }

  @Test
  void fileHasTheProcessIdInPlaceOfItsPlaceholder() {
    assertThat(CrashReport.fileOf("", 7)).isEqualTo(Path.of("hs_err_pid7.log"));
    assertThat(CrashReport.fileOf("/100%%p/%p.log", 7)).isEqualTo(Path.of("/100%p/7.log"));
  }

  @Test
  void virtualThreadRunsOnItsCarrierOnly() throws InterruptedException, ExecutionException {
    var onCarrier =
        new FutureTask<>(() -> {
          Thread self = Thread.currentThread();
          Matcher carrier = Pattern.compile("ForkJoinPool-\\d+-worker-\\d+").matcher("" + self);
          return carrier.find()
              && CrashReport.runsOn(self, carrier.group())
              && !CrashReport.runsOn(self, self.getName());
        });
    Thread.ofVirtual().name("task").start(onCarrier);

    assertThat(onCarrier.get()).isTrue();
  }
}
