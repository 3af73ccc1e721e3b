package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.api.NodeId;
import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.Role;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code cusinart ca} creates certificates that nodes accept, and never overwrites any unasked. */
final class CaCommandTest extends CommandFixture {

  @TempDir private Path temporary;

  private Path dir() {
    return temporary.resolve("ca");
  }

  private int ca(String... args) {
    return run(with(List.of("ca"), args));
  }

  private int init(String... more) {
    return ca(with(List.of("init", "--dir", dir().toString()), more));
  }

  private int issue(String name, String... more) {
    return ca(with(List.of("issue", name, "--dir", dir().toString()), more));
  }

  private static String[] with(List<String> first, String... more) {
    return Stream.concat(first.stream(), Stream.of(more)).toArray(String[]::new);
  }

  private TlsIdentity identity(String name) {
    return TlsIdentity.of(new NodeId(name), dir(), InstantSource.system());
  }

  private void assertError(String line) {
    assertThat(err).isEqualTo(line + "\n");
  }

  @Test
  void everySubcommandHasHelpAndOneIsRequired() {
    for (String each : List.of("init", "issue", "show")) {
      assertThat(ca(each, "--help")).as(each).isZero();
    }
    assertThat(ca()).isEqualTo(2);
    assertError("cusinart ca: init, issue or show is missing; see `cusinart ca --help`");
  }

  @Test
  void issuedCertificateIsAcceptedByItsNode() {
    assertThat(init()).isZero();
    assertThat(issue("a", "--host", "Node.Example", "--host", "10.1.2.3", "--host", "fe80::1"))
        .as(err)
        .isZero();

    PeerIdentity self = identity("a").self();

    assertThat(self.name()).hasToString("a");
    assertThat(self.roles()).containsExactly(Role.NODE);
    for (String host : List.of("127.0.0.1", "localhost", "node.example", "10.1.2.3", "fe80::1")) {
      assertThat(self.isAt(host)).as(host).isTrue();
    }
    assertThat(identity("a").expires())
        .isBetween(
            Instant.now().plus(Duration.ofDays(364)), Instant.now().plus(Duration.ofDays(365)));
  }

  @Test
  void certificateHasTheRequestedRolesAndValidity() {
    assertThat(init()).isZero();
    assertThat(issue("op", "--role", "operate", "--role", "observe", "--days", "2")).isZero();

    assertThat(identity("op").self().roles()).containsExactlyInAnyOrder(Role.OPERATE, Role.OBSERVE);
    assertThat(identity("op").expires()).isBefore(Instant.now().plus(Duration.ofDays(2)));
  }

  @Test
  void certificateOfReplicasKeepsItsRoleWhenRenewedAndNamesTheNodesThatItCovers() {
    assertThat(init()).isZero();
    assertThat(issue("shop-db")).isZero();

    assertThat(issue("shop", "--replicas")).isZero();
    assertThat(out).contains("that includes shop-db, with");
    assertThat(issue("shop", "--force")).isZero();

    assertThat(identity("shop").self().roles()).containsExactlyInAnyOrder(Role.NODE, Role.REPLICAS);
    assertThat(issue("s".repeat(41), "--replicas")).isNotZero();
    assertThat(err).contains("a name has at most 40 characters");
  }

  /**
   * Fails if a key is written before its permissions are set, or if the directories are open to
   * others.
   */
  @Test
  void onlyTheOwnerCanReadKeys() throws IOException {
    assertThat(init()).isZero();
    assertThat(issue("a")).isZero();

    for (String key : List.of("authority-key.pem", "a/key.pem")) {
      assertThat(permissions(dir().resolve(key))).as(key).isEqualTo("rw-------");
    }
    assertThat(permissions(dir())).isEqualTo("rwx------");
    assertThat(permissions(dir().resolve("a"))).isEqualTo("rwx------");
  }

  private static String permissions(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void existingCertificatesAreReplacedOnlyWithForce() throws IOException {
    assertThat(init()).isZero();
    assertThat(issue("a")).isZero();
    String authority = Files.readString(dir().resolve("authority.pem"));
    String certificate = Files.readString(dir().resolve("a/certificate.pem"));

    assertThat(init()).isEqualTo(1);
    assertError(
        "cusinart ca init: %s already exists; --force replaces it: all its nodes would need new certificates"
            .formatted(dir().resolve("authority.pem")));
    assertThat(issue("a")).isEqualTo(1);
    assertError(
        "cusinart ca issue: %s already exists; --force replaces it: its node reads the new one within seconds"
            .formatted(dir().resolve("a/certificate.pem")));

    assertThat(dir().resolve("authority.pem")).hasContent(authority);
    assertThat(dir().resolve("a/certificate.pem")).hasContent(certificate);
    assertThat(issue("a", "--force")).isZero();
    assertThat(Files.readString(dir().resolve("a/certificate.pem"))).isNotEqualTo(certificate);
    assertThat(identity("a").self().name()).hasToString("a");
    assertThat(init("--force")).isZero();
    assertThat(Files.readString(dir().resolve("authority.pem"))).isNotEqualTo(authority);
  }

  @Test
  void renewalKeepsHostsAndRolesUnlessOthersAreGiven() {
    assertThat(init()).isZero();
    assertThat(issue("a", "--host", "a.example", "--host", "fd00::1", "--role", "deploy")).isZero();
    PeerIdentity first = identity("a").self();

    assertThat(issue("a", "--force")).isZero();
    assertThat(identity("a").self()).isEqualTo(first);

    assertThat(issue("a", "--force", "--host", "b.example")).isZero();
    assertThat(out).contains("a (roles deploy; hosts 127.0.0.1, b.example, localhost)");
    assertThat(issue("a", "--force", "--role", "node")).isZero();
    assertThat(out).contains("a (roles node; hosts 127.0.0.1, b.example, localhost)");
  }

  @Test
  void invalidOptionsOfCaAreMisuseInOneLine() {
    assertThat(init("--days", "0")).isEqualTo(2);
    assertError("cusinart ca init: --days must be 1 to 36530 but is 0");
    assertThat(init("--name", "a,O=b")).isEqualTo(2);
    assertError(
        "cusinart ca init: --name must be 1 to 64 letters, digits, spaces or . _ - but is [a,O=b]");
    assertThat(init()).isZero();
    assertThat(issue("a b")).isEqualTo(2);
    assertThat(err).contains("node name must be 1 to 64", "[a b]").hasLineCount(1);
    assertThat(issue("a", "--role", "root")).isEqualTo(2);
    assertError(
        "cusinart ca issue: --role must be one of node, submit, operate, observe, deploy, debug but is [root]");
    assertThat(issue("a", "--days", "3654")).isEqualTo(2);
    assertError("cusinart ca issue: --days must be 1 to 3653 but is 3654");
    for (String bad : List.of("a:1", "*.example", "", "a..b", "http://a")) {
      assertThat(issue("a", "--host", bad)).isEqualTo(2);
      assertError(
          "cusinart ca issue: --host must be a name or an address without a port but is [%s]"
              .formatted(bad));
    }
    assertThat(dir().resolve("a")).doesNotExist();
  }

  @Test
  void issuingWithoutAnAuthorityFailsWithTheCure() {
    assertThat(issue("a")).isEqualTo(1);
    assertError(
        "cusinart ca issue: there is no authority in %s; `cusinart ca init --dir %s` creates one"
            .formatted(dir(), dir()));
    assertThat(ca("show", dir().toString())).isEqualTo(1);
    assertError(
        "cusinart ca show: there is no certificate at %s; `cusinart ca init` and `cusinart ca issue` create them"
            .formatted(dir()));
  }

  @Test
  void certificateCannotOutliveItsAuthority() {
    assertThat(init("--days", "10")).isZero();
    assertThat(issue("a")).isEqualTo(1);
    assertThat(err).contains("--days 365 would outlive the authority").hasLineCount(1);
    assertThat(issue("a", "--days", "9")).isZero();
  }

  @Test
  void showListsTheCertificatesOfADirectory() throws IOException {
    assertThat(init()).isZero();
    assertThat(issue("a", "--role", "node", "--role", "submit")).isZero();

    assertThat(ca("show", dir().toString())).isZero();
    assertThat(out)
        .contains("roles        authority", "name         a", "roles        node, submit")
        .contains("hosts        127.0.0.1, localhost", "364 days left", "fingerprint  SHA-256 ")
        .hasLineCount(12);
    assertThat(ca("show", dir().resolve("a/certificate.pem").toString())).isZero();
    assertThat(out).hasLineCount(6);
    assertThat(ca("show", dir().resolve("a").toString(), "--json")).isZero();
    JsonNode shown = JsonMapper.builder().build().readTree(out);
    assertThat(shown.size()).isEqualTo(2);
    assertThat(shown.findValuesAsText("name")).contains("a");
    assertThat(ca("show", dir().resolve("a/key.pem").toString())).isEqualTo(1);
    assertThat(err).contains("is not a PEM certificate").hasLineCount(1);
  }
}
