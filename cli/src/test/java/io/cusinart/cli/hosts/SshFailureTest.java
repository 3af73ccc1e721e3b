package io.cusinart.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.hosts.SshFailure.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SshFailureTest {

  /** The last lines of {@code ssh} after any failure at a jump host. */
  private static final String JUMP =
      "stdio forwarding failed|Connection closed by UNKNOWN port 65535";

  @ParameterizedTest
  @CsvSource({
    "UNREACHABLE, ssh: connect to host ada port 22: No route to host",
    "UNREACHABLE, ssh: connect to host ada port 22: Connection timed out",
    "UNREACHABLE, ssh: connect to host ada port 22: Connection refused",
    "UNREACHABLE, channel 0: open failed: connect failed: No route to host|" + JUMP,
    "UNKNOWN_NAME, ssh: Could not resolve hostname adda: Name or service not known",
    "UNKNOWN_NAME, channel 0: open failed: connect failed: Name or service not known|" + JUMP,
    "REFUSED, me@ada: Permission denied (publickey).",
    "REFUSED, me@gate: Permission denied (publickey).|" + JUMP,
    "REFUSED, Host key verification failed.",
    "OTHER, channel 0: open failed: administratively prohibited: open failed|" + JUMP,
    "OTHER, /home/me/.ssh/config: line 1: Bad configuration option: hots"
  })
  void kindAndReasonComeFromTheLineThatNamesTheCause(Kind kind, String errors) {
    List<String> lines = List.of(errors.split("\\|", -1));
    assertThat(SshFailure.of(lines))
        .isEqualTo(new SshFailure(kind, lines.getFirst().replace("ssh: ", "")));
  }

  @Test
  void failureWithoutAMessageDoesNotCountAsAHostThatIsOff() {
    assertThat(SshFailure.of(List.of()).mayBeOff()).isFalse();
  }

  @Test
  void messageOfAProxyIsKept() {
    String closed = "kex_exchange_identification: Connection closed by remote host";
    assertThat(SshFailure.of(List.of("the session has expired", closed)).reason())
        .isEqualTo("the session has expired; " + closed);
  }

  @Test
  void longBannerDoesNotHideTheReason() {
    assertThat(
            SshFailure.of(
                    List.of(
                        "Notice ".repeat(1_000),
                        "agent refused operation",
                        "Permission denied (publickey)."))
                .reason())
        .hasSizeLessThan(1_010)
        .endsWith("agent refused operation; Permission denied (publickey).");
  }
}
