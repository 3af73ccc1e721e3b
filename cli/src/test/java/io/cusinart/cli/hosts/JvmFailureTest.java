package io.cusinart.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

final class JvmFailureTest {

  private static final String EXITED = "supervisor: the node has exited with status 1";

  private static String reasonIn(String... lines) {
    return JvmFailure.reasonIn(String.join("\n", lines) + "\n" + EXITED + "\n");
  }

  private static String traceOf(Throwable failure) {
    var text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  @Test
  void lastStackTraceIsQuotedByItsFirstLineAndItsRootCause() {
    var fatal = new InternalError("no policy", new IOException(new IOException("no file")));

    assertThat(reasonIn(traceOf(new IOException("harmless")), traceOf(fatal)))
        .isEqualTo("java.lang.InternalError: no policy; Caused by: java.io.IOException: no file");
  }

  @Test
  void errorOfTheCommandTakesPrecedence() {
    assertThat(reasonIn("cusinart node: the port is taken", traceOf(new IOException("closed"))))
        .isEqualTo("cusinart node: the port is taken");
  }

  @Test
  void messagesOfTheJvmKeepTheirFirstLines() {
    assertThat(reasonIn("Unrecognized VM option 'A'", "Error: Could not create", "Error: A fatal"))
        .startsWith("Unrecognized VM option 'A'; ");
    assertThat(reasonIn("#", "# A fatal error", "#", "#  SIGILL", "# JRE version", "#"))
        .isEqualTo("A fatal error; SIGILL");
  }

  @Test
  void silentExitIsReportedWithItsStatus() {
    assertThat(reasonIn("Picked up JAVA_TOOL_OPTIONS: -Xss1m")).isEqualTo(EXITED);
  }
}
