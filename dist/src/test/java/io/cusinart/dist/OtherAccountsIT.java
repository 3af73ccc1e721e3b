package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.dist.Installation.Started;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ports of a cluster without TLS, used by its owner and by two other accounts. Needs root. */
@Tag("slow")
final class OtherAccountsIT {

  private static final int OWNER = 65_534;
  private static final int STRANGER = 54_321;

  /** The account {@code daemon}. */
  private static final int OPERATOR = 1;

  private static final String REFUSAL = "add your user ID 54321 to node.allowed-accounts";

  private static final String PROGRAM =
      """
      import io.cusinart.api.TaskContext;
      import io.cusinart.core.Cusinart;

      public class Twice {
        public static void main(String[] args) throws Exception {
          if (args.length == 0) {
            try (var local = Cusinart.local(1)) {
              System.out.println("local at " + local.nodes().getFirst().self().address() + ";");
              System.in.read();
            }
          } else {
            try (var cluster = Cusinart.connect(args[0])) {
              System.out.println("twice: " + cluster.engine().submit((Integer n, TaskContext _) -> 2 * n, 21).join());
            }
          }
        }
      }
      """;

  private Installation installation;

  @BeforeEach
  void unpack(@TempDir Path directory) throws IOException {
    installation = new Installation(directory);
    assumeTrue(
        installation.switchesUsers(),
        "this test needs root, and a JDK and a temporary directory that other accounts can read");
    write("Twice.java", PROGRAM);
  }

  @AfterEach
  void killProcesses() throws IOException {
    installation.close();
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(installation.work().resolve(name), text);
    installation.exec("chmod", "644", name).awaitExit(0);
  }

  private String run(int user, int status, String script) throws IOException {
    return installation.shell(user, script).awaitExit(status);
  }

  private static String java(String arguments) {
    return "\"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 -cp \"$CUSINART_HOME/lib/*\" Twice.java "
        + arguments;
  }

  /** Returns a script that sends lines, and prints the reply until it contains a word or ends. */
  private static String exchange(String address, String lines, String word) {
    return "exec 3<>/dev/tcp/%s; printf '%s' >&3; timeout 60 sed '/%s/q' <&3"
        .formatted(address.replace(':', '/'), lines, word);
  }

  private JsonNode firstNode() throws IOException {
    Path file = installation.work().resolve("cusinart-data/cluster.json");
    return new ObjectMapper().readTree(file.toFile()).path("nodes").path(0);
  }

  private void awaitInNodeLog(String text) {
    Path log = installation.work().resolve("cusinart-data/logs/node-1.log");
    await()
        .atMost(Installation.TIMEOUT)
        .untilAsserted(() -> assertThat(log).content().contains(text));
  }

  @Test
  void portsOfUpServeOnlyItsOwnerAndTheAllowedAccounts() throws IOException {
    write("cluster.toml", "node.allowed-accounts = [\"daemon\"]\n");
    write(
        "Room.java",
        Files.readString(installation.home().resolve("examples/Room.java")).replace("4001", "0"));
    Started up =
        installation.cusinart(
            "up --nodes 1 --config cluster.toml --http --service kvs --service log --service chat --lib Room.java");
    up.awaitOutput("is up;");
    JsonNode node = firstNode();

    assertNodePortIsGuarded(node.path("endpoints").path("node").asText());
    assertActorPortIsGuarded(node.path("pid").asLong(), node);
    JsonNode services = node.path("services");
    String redis = services.path("kvs").asText();
    assertWritesAreRefused(redis, services.path("log").asText());

    String dashboard = up.awaitOutput("dashboard.*(http://\\S+/)").group(1);
    Map<String, String> requests =
        Map.of(
            exchange(redis, "PING\\r\\n", "."),
            "+PONG",
            exchange(services.path("room").asText(), "hello\\n", "hello"),
            "hello",
            "curl -si " + dashboard + "api/overview",
            "200 OK",
            "curl -si " + node.path("endpoints").path("http").asText() + "/live",
            "200 OK");
    for (Map.Entry<String, String> request : requests.entrySet()) {
      assertThat(run(STRANGER, 0, request.getKey()))
          .contains(REFUSAL)
          .doesNotContain(request.getValue());
      assertThat(run(OWNER, 0, request.getKey())).contains(request.getValue());
      assertThat(run(OPERATOR, 0, request.getKey())).contains(request.getValue());
    }
    assertThat(
            run(STRANGER, 0, exchange(services.path("chat").asText(), "guest\\nhello\\n", "guest")))
        .contains("guest");
  }

  private void assertWritesAreRefused(String redis, String log) throws IOException {
    assertThat(run(STRANGER, 0, exchange(redis, "SET key theirs\\r\\n", "DENIED")))
        .contains(REFUSAL);
    assertThat(run(STRANGER, 0, "curl -s " + log + " -d '{\"record\":{\"text\":\"theirs\"}}'"))
        .contains(REFUSAL);
    assertThat(
            run(STRANGER, 0, exchange(log, "PRI * HTTP/2.0\\r\\n\\r\\nSM\\r\\n\\r\\n", "accounts")))
        .contains(REFUSAL)
        .doesNotContain("403");
    assertThat(run(OWNER, 0, exchange(redis, "EXISTS key\\r\\n", ":"))).contains(":0");
    assertThat(run(OWNER, 0, "curl -s " + log + " -d '{\"record\":{\"text\":\"ours\"}}'"))
        .containsPattern("\"offset\": *\"?0");
  }

  private void assertNodePortIsGuarded(String address) throws IOException {
    assertThat(run(STRANGER, 1, "cusinart status --at " + address))
        .contains(REFUSAL)
        .hasLineCount(1);
    assertThat(run(STRANGER, 1, java(address))).contains(REFUSAL).doesNotContain("twice: ");
    assertThat(run(OPERATOR, 0, java(address))).contains("twice: 42");
    assertThat(run(OWNER, 0, "cusinart status")).contains("1 of 1 workers");
    // Root can read the directory, and is still not led to this cluster.
    assertThat(run(0, 1, "cusinart status")).contains("belongs to another account");
  }

  /** Pekko keeps a silent connection open, so only a refusal ends this one. */
  private void assertActorPortIsGuarded(long pid, JsonNode node) throws IOException {
    String known = node.toString();
    String[] ports =
        run(0, 0, "ss -Hltnp | grep 'pid=%s,' | awk '{ print $4 }' | sed 's/.*://'".formatted(pid))
            .lines()
            .filter(port -> !known.contains(":" + port + '"'))
            .toArray(String[]::new);
    assertThat(ports).as("the ports that cluster.json does not list").hasSize(1);
    String address = "127.0.0.1:" + ports[0];

    assertThat(run(STRANGER, 0, exchange(address, "", "."))).isEmpty();
    awaitInNodeLog(address + " to user ID " + STRANGER);
  }

  @Test
  @Tag("long")
  void relaysDoNotLendTheOwnersAccountToOthers() throws IOException {
    installation.cusinart("up --nodes 1 --relays --no-dashboard").awaitOutput("is up;");
    String status = "cusinart status --at " + firstNode().path("endpoints").path("node").asText();

    assertThat(run(STRANGER, 1, status)).doesNotContain("workers");
    assertThat(run(OWNER, 0, status)).contains("1 of 1 workers");
  }

  /** Returns the start of a command that runs in a user namespace, under this ID there. */
  private static String inNamespaceAs(int user) {
    return "exec unshare -U --map-user=%s --map-group=%s cusinart ".formatted(user, user);
  }

  @Test
  void nodeUnderTheOverflowIdOfAUserNamespaceServesOnlyItsOwner() throws IOException {
    write("cluster.toml", "node.allowed-accounts = [\"65534\"]\n");
    assertThat(run(OWNER, 1, inNamespaceAs(0) + "node --name a --port 0 --config cluster.toml"))
        .contains("every account that it does not map");

    Started up = installation.shell(OWNER, inNamespaceAs(65_534) + "up --nodes 1");
    String dashboard = up.awaitOutput("dashboard at (\\S+)\n").group(1);
    up.awaitOutput("(?s)private certificate.*is up;");
    String address = firstNode().path("endpoints").path("node").asText();
    String listed = run(OWNER, 0, "grep dashboard cusinart-data/cluster.json | cut -d'\"' -f4");

    assertThat(run(STRANGER, 1, "cusinart status --at " + address)).contains("TLS");
    assertThat(run(STRANGER, 0, "curl -si " + listed.strip() + "api/trace")).contains(" 403 ");
    assertThat(run(OWNER, 0, "cusinart submit Twice.java " + address)).contains("twice: 42");
    assertThat(run(OWNER, 0, "curl -si " + dashboard + "api/trace")).contains("200 OK", "node-1");
  }

  @Test
  @Tag("long")
  void nodeWithoutTheTablesOfSocketsServesOnlyItsOwner() throws IOException {
    // In a home of another account, the certificate would go to the machine's temporary directory.
    run(OWNER, 0, "mkdir -p .local/state");
    String hide = "mount -t tmpfs none /proc/$$/net; touch /proc/$$/net/tcp; ";
    String node =
        "exec setpriv --reuid=%1$s --regid=%1$s --clear-groups cusinart node --name a --port 0"
            .formatted(OWNER);
    String address =
        installation
            .shell(0, "exec unshare -m bash -c '" + hide + node + "'")
            .awaitOutput("is up at (127[.\\d]+:\\d+)")
            .group(1);

    assertThat(run(STRANGER, 1, "cusinart status --at " + address)).contains("TLS");
    assertThat(run(OWNER, 0, "cusinart status --at " + address)).contains("workers");

    String plain =
        installation
            .shell(OWNER, "exec cusinart node --name b --port 0")
            .awaitOutput("is up at (127[.\\d]+:\\d+)")
            .group(1);
    assertThat(run(OWNER, 0, "cusinart status --at " + plain))
        .as("a node that does not use the certificate")
        .contains("workers");
  }

  @Test
  @Tag("long")
  void clusterInsideAProgramRefusesOtherAccounts() throws IOException {
    String address =
        installation.shell(OWNER, "exec " + java("")).awaitOutput("local at (\\S+);").group(1);

    assertThat(run(STRANGER, 1, "cusinart status --at " + address)).contains(REFUSAL);
    assertThat(run(OWNER, 0, "cusinart status --at " + address)).contains("workers");
  }
}
