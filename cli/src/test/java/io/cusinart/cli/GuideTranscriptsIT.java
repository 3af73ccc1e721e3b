package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.cli.submit.InProcessProgram;
import io.cusinart.process.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the commands of each block that a guide marks with {@code <!-- transcript -->}, and expects
 * the lines that it shows. With {@code <!-- transcript: numbers vary -->}, numbers and ids may
 * differ. All guides share one {@code up} of one node.
 */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
@Timeout(300)
final class GuideTranscriptsIT {

  private static final Pattern BLOCK =
      Pattern.compile("(?s)<!-- transcript(: numbers vary)? -->\n```console\n(.*?)```");
  private static final Pattern STEP = Pattern.compile("(?m)^\\$ (.*)\n((?:[^$].*\n)*)");
  private static final Pattern NETCAT =
      Pattern.compile("printf '(.*)' \\| nc -N localhost (PORT|4001|4061)");
  private static final Map<String, String> SERVICES_BY_PORT =
      Map.of("PORT", "chat", "4001", "room", "4061", "tally");

  @TempDir static Path directory;
  private static UpProcess up;

  record Transcript(Path guide, boolean numbersVary, List<MatchResult> steps) {

    /** Returns the lines to compare. Masked lines count once, as there may be one for each node. */
    List<String> linesOf(String output) {
      return numbersVary
          ? output.replaceAll("(?<=-)[0-9a-f]+\\b|\\d+", "0").lines().distinct().toList()
          : output.lines().toList();
    }

    @Override
    public String toString() {
      return guide.toString();
    }
  }

  @BeforeAll
  static void startCluster() throws IOException {
    Path examples = Path.of("../examples").toAbsolutePath();
    Files.createSymbolicLink(directory.resolve("examples"), examples);
    Stream<String> libraries =
        Stream.of(
                copyWithFreePort(examples.resolve("Room.java"), 4001),
                copyWithFreePort(examples.resolve("Tally.java"), 4061),
                jarOf(org.apache.pekko.actor.ActorSystem.class),
                jarOf(org.apache.pekko.actor.typed.ActorSystem.class),
                jarOf(scala.Option.class))
            .map(file -> "--lib=" + file);
    Stream<String> services =
        Stream.of("state", "kvs", "log", "files", "chat").map("--service="::concat);
    String[] options = Stream.concat(services, libraries).toArray(String[]::new);
    String settings =
        "scaling.min = 1\nchat.host = '127.0.0.1'\ndashboard.port = "
            + FreePorts.pick(1).getFirst();
    up = new UpProcess(directory, 1, settings, options);
  }

  private static Path copyWithFreePort(Path actor, int port) throws IOException {
    String source = Files.readString(actor).replace(", " + port + ",", ", 0,");
    return Files.writeString(directory.resolve(actor.getFileName()), source);
  }

  private static Path jarOf(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }

  @AfterAll
  static void stopCluster() {
    up.close();
  }

  static List<Transcript> transcripts() throws IOException {
    var transcripts = new ArrayList<Transcript>();
    try (Stream<Path> guides = Files.list(Path.of("../docs/guide"))) {
      for (Path guide : guides.sorted().toList()) {
        for (MatchResult block : BLOCK.matcher(Files.readString(guide)).results().toList()) {
          List<MatchResult> steps = STEP.matcher(block.group(2)).results().toList();
          transcripts.add(new Transcript(guide, block.group(1) != null, steps));
        }
      }
    }
    return transcripts;
  }

  @ParameterizedTest
  @MethodSource("transcripts")
  void commandsPrintWhatTheGuideShows(Transcript transcript) throws Exception {
    assertThat(transcript.steps()).isNotEmpty();
    for (MatchResult step : transcript.steps()) {
      // An empty expectation matches only an empty output.
      assertThat(transcript.linesOf(run(step.group(1))))
          .as("the output of [%s] in %s", step.group(1), transcript)
          .containsSubsequence(transcript.linesOf(step.group(2)).toArray(String[]::new));
    }
  }

  @Test
  void inMemoryEntityOfASubmittedProgramNamesTheMissingDeclaration() throws IOException {
    String source = Files.readString(directory.resolve("examples/Accounts.java"));
    Files.writeString(directory.resolve("Accounts.java"), source.replace(".stored(", ".inMemory("));

    assertThatThrownBy(() -> run("./cusinart submit Accounts.java"))
        .hasStackTraceContaining(
            "no worker has declared the type of the in-memory entity [account/alice]");
  }

  @Test
  void actorSystemOfTheTallyStartsWithoutErrors() throws IOException {
    String log = Files.readString(directory.resolve("logs/node-1.log"));

    assertThat(log).contains(" serves tally at ").doesNotContain("Jackson module");
  }

  private static String run(String command) throws IOException, ReflectiveOperationException {
    List<String> words = List.of(command.split(" ", -1));
    if (words.getFirst().equals("./cusinart")) {
      return runCusinart(words.subList(1, words.size()));
    }
    Matcher netcat = NETCAT.matcher(command);
    if (netcat.matches()) {
      int port = portOf(Objects.requireNonNull(SERVICES_BY_PORT.get(netcat.group(2))));
      return exchange(port, netcat.group(1).translateEscapes());
    }
    assumeTrue(!runShell("command -v " + words.getFirst()).isEmpty(), "needs " + words.getFirst());
    // The added options select the output that these tools give on a terminal.
    return runShell(
        command
            .replace("redis-cli -p PORT", "redis-cli --no-raw -p " + portOf("kvs"))
            .replace("curl ", "curl --silent --noproxy localhost ")
            .replace("localhost:PORT", "localhost:" + portOf("log")));
  }

  private static String runCusinart(List<String> words)
      throws IOException, ReflectiveOperationException {
    return switch (words.getFirst()) {
      case "up" -> up.awaitLine("dashboard");
      case "heal" -> awaitIdleReconciler();
      case "submit" -> submit(words.subList(1, words.size()));
      case "files" ->
          outputOf(
                  "files %s %s %s"
                      .formatted(words.get(1), pathOf(words.get(2)), pathOf(words.get(3))))
              .replace(directory + "/", "");
      default -> outputOf(String.join(" ", words));
    };
  }

  private static String awaitIdleReconciler() {
    return Awaitility.await("the reconciler has measured an idle cluster")
        .atMost(UpProcess.TIMEOUT)
        .until(() -> up.run("heal").out(), output -> output.contains("scaling.min"));
  }

  private static String submit(List<String> arguments)
      throws IOException, ReflectiveOperationException {
    Path source = directory.resolve(arguments.getLast());
    if (arguments.size() == 1) {
      return InProcessProgram.run(source, up.nodes().getFirst().nodeEndpoint());
    }
    String[] resolved = arguments.toArray(String[]::new);
    resolved[resolved.length - 1] = source.toString();
    try (var programs = new SubmittedPrograms(directory)) {
      return String.join("\n", programs.run(0, "submit", resolved));
    }
  }

  private static String outputOf(String command) {
    CliResult result = up.run(command);
    assertThat(result.status()).as("status after %s", result).isZero();
    return result.err() + result.out(); // Notices precede the result.
  }

  private static String runShell(String command) throws IOException {
    return KvsProcesses.run(List.of("sh", "-c", "cd \"$0\" && " + command, directory.toString()));
  }

  private static String exchange(int port, String input) throws IOException {
    try (var socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port)) {
      socket.setSoTimeout((int) UpProcess.TIMEOUT.toMillis());
      socket.getOutputStream().write(input.getBytes(UTF_8));
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private static String pathOf(String argument) {
    return argument.startsWith("store:") ? argument : directory.resolve(argument).toString();
  }

  private static int portOf(String service) {
    String line = up.awaitLine(" serves " + service + " at ");
    return Integer.parseInt(line.substring(line.lastIndexOf(':') + 1));
  }
}
