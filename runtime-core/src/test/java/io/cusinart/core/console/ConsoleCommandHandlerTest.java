package io.cusinart.core.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.core.operator.OperatorRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands of the console, without the socket. */
final class ConsoleCommandHandlerTest {

  private final AtomicSettings<Sample> live = new AtomicSettings<>(Sample.FIRST);
  private final Configurators modules = Configurators.inMemory();
  private final List<OperatorRequest> asked = new ArrayList<>();
  private final List<PeerSettingsClient.Reply> peerReplies = new ArrayList<>();
  private final ConsoleCommandHandler console =
      new ConsoleCommandHandler(
          "b",
          modules,
          new SharedSettings(modules, Optional.empty()),
          request -> {
            asked.add(request);
            return peerReplies;
          });

  @BeforeEach
  void registerModule() {
    modules.register(Sample.module(live));
  }

  private String execute(String line) {
    ConfigurationView view = console.answer(line, "ada");
    return view.kind() + "\n" + String.join("\n", view.lines());
  }

  @Test
  void getSetAndHelpPrintTheDocumentedText() {
    assertThat(execute("get TCP::MaxConnections")).isEqualTo("DONE\n100");
    assertThat(execute("set TCP::MaxConnections 1000"))
        .isEqualTo("DONE\nTCP::MaxConnections is now 1000.\nRestarting StreamManager.");
    assertThat(execute("help"))
        .isEqualTo("DONE\nModules:\n  TCP\nType `help <module_name>' for more information.");
    assertThat(live.now().connections()).isEqualTo(1_000);
  }

  /** Fails if every change of such a key restarts a part of the node. */
  @Test
  void settingTheCurrentValueRestartsNothing() {
    assertThat(execute("set TCP::MaxConnections 100"))
        .isEqualTo("DONE\nTCP::MaxConnections is now 100.");
  }

  @ParameterizedTest
  @CsvSource({
    "set TCP::Pause 500ms, 500ms",
    "set TCP::Pause 90 s, 90s",
    "set TCP::Pause 60s, 1m",
    "set TCP::Share 0.25, 0.25",
    "set TCP::Size 16 MiB, 16MiB",
    "set TCP::Size 500KB, 500KB",
    "set TCP::Size 1500, 1500B",
    "set TCP::Size 100_000_000, 100MB",
    "set TCP::Size 1.5 kib, 1536B",
    "set TCP::Pause 1.5 s, 1500ms",
    "set TCP::Pause 2 Min, 2m",
    "set TCP::MaxConnections 1e2, 100",
    "set TCP::Share 5.0E-4, 0.0005",
    "set TCP::Share -0.0, 0.0",
    "set TCP::Mode FAST, fast",
    "set TCP::Mode fast, fast"
  })
  void shownValueCanBeSetAgain(String line, String shown) {
    String reply = execute(line);
    String key = CommandTokenizer.of(line).get(1);

    assertThat(reply).isEqualTo("DONE\n%s is now %s.".formatted(key, shown));
    assertThat(execute("set %s %s".formatted(key, shown))).isEqualTo(reply);
  }

  /**
   * Fails if a value is validated only while it is applied, or a rejected change is applied in
   * part.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "set TCP::MaxConnections 0",
        "set TCP::MaxConnections 5001",
        "set TCP::MaxConnections NaN",
        "set TCP::MaxConnections 1.5",
        "set TCP::MaxConnections 4294967297",
        "set TCP::MaxConnections 10 00",
        "set TCP::Size 1e30 GB",
        "set TCP::Size -1",
        "reset",
        "reset TCP::Share 1",
        "reset TCP::Nothing",
        "reset Nothing::Share",
        "list Nothing",
        "list TCP Share",
        "set TCP::MaxConnections ''",
        "set TCP::Share NaN",
        "set TCP::Share Infinity",
        "set TCP::Share -0.1",
        "set TCP::Share 1.0000001",
        "set TCP::Pause 5",
        "set TCP::Pause 2h",
        "set TCP::Pause -5s",
        "set TCP::Pause 999999999999999999h",
        "set TCP::Nothing 1",
        "set Nothing::MaxConnections 1",
        "set TCP:MaxConnections 1",
        "set ::x 1",
        "set TCP::MaxConnections",
        "set",
        "get",
        "get TCP::MaxConnections 7",
        "get 'TCP::Max\u0007'",
        "put TCP::MaxConnections 1",
        "help no such",
        "help Nothing",
        "history -1",
        "history many",
        "set TCP::MaxConnections '1"
      })
  void invalidCommandIsRefusedInOneLineAndChangesNothing(String line) {
    ConfigurationView view = console.answer(line, "ada");

    assertThat(view.kind()).isEqualTo(ConfigurationView.Kind.REFUSED);
    assertThat(view.lines()).singleElement().asString().hasSizeBetween(10, 300);
    assertThat(live.now()).isEqualTo(Sample.FIRST);
  }

  @Test
  void refusalListsTheAllowedValues() {
    assertThat(execute("set TCP::Share NaN"))
        .isEqualTo("REFUSED\nTCP::Share must be a number from 0.0 to 1.0 but is [NaN]");
    assertThat(execute("set TCP::Mode slow")).contains("one of fair, fast");
    assertThat(execute("get TCP::X"))
        .contains("TCP has no [X]; it has MaxConnections, Mode, Pause");
    assertThat(execute("get X::X")).contains("there is no module [X]; there are TCP");
  }

  @Test
  void helpOfAModuleListsItsKeysWithTheirAllowedValues() {
    assertThat(execute("help TCP"))
        .contains("\n  MaxConnections  connections; a whole number from 1 to 5000")
        .contains("\n  Pause  a pause; a time from 1ms to 1h");
    assertThat(execute("keys")).contains("TCP::MaxConnections\nTCP::Mode\nTCP::Pause\n");
  }

  @Test
  void emptyLinesAndCommentsPrintNothing() {
    assertThat(execute("")).isEqualTo("DONE\n");
    assertThat(execute("# set TCP::MaxConnections 7")).isEqualTo("DONE\n");
  }

  /** Fails if text from elsewhere reaches the terminal unchanged. */
  @Test
  void controlCharactersAreNotPrinted() {
    assertThat(execute("get '\u001b[2J'")).doesNotContain("\u001b");
  }

  /** A module whose changes need confirmation. */
  private static final class ConfirmingModule implements DynamicConfigurator {
    private volatile String value = "off";

    @Override
    public String name() {
      return "Careful";
    }

    @Override
    public SortedMap<String, String> keys() {
      return new TreeMap<>(java.util.Map.of("Key", "a key"));
    }

    @Override
    public String get(String key) {
      return value;
    }

    @Override
    public Change change(String key, List<String> arguments) {
      String next = String.join(" ", arguments);
      return Change.of(next, () -> value = next).asking("Really?");
    }
  }

  /** Fails if the change is made before it is confirmed, or if it is forwarded before. */
  @Test
  void riskyChangeIsMadeOnlyAfterConfirmation() {
    modules.register(new ConfirmingModule());

    assertThat(execute("set Careful::Key on")).isEqualTo("ASKS\nReally?");
    assertThat(execute("set --all-nodes Careful::Key on")).isEqualTo("ASKS\nReally?");
    assertThat(execute("get Careful::Key")).isEqualTo("DONE\noff");
    assertThat(asked).isEmpty();
    assertThat(execute("set Careful::Key on --yes")).isEqualTo("DONE\nCareful::Key is now on.");
  }

  /** Fails if a node that refuses, or does not reply, is left out of the output. */
  @Test
  void changeForAllNodesPrintsTheReplyOfEachNode() {
    peerReplies.add(new PeerSettingsClient.Reply("c", false, List.of("not reached")));
    peerReplies.add(
        new PeerSettingsClient.Reply("a", true, List.of("TCP::MaxConnections is now 7.", "More.")));

    assertThat(execute("set TCP::MaxConnections 7 --all-nodes"))
        .isEqualTo(
            """
            REFUSED
            a: TCP::MaxConnections is now 7.
            a: More.
            b: TCP::MaxConnections is now 7.
            b: Restarting StreamManager.
            c: not reached\
            """);
    assertThat(asked)
        .containsExactly(
            new OperatorRequest.SetSetting("TCP::MaxConnections", List.of("7"), "ada at b"));
  }

  @Test
  void valueIsForwardedAsItIsShown() {
    execute("set TCP::Share 5e-4 --all-nodes");

    assertThat(asked)
        .containsExactly(
            new OperatorRequest.SetSetting("TCP::Share", List.of("0.0005"), "ada at b"));
  }

  @Test
  void riskyResetIsMadeOnlyAfterConfirmation() {
    modules.register(new ConfirmingModule());
    execute("set Careful::Key on --yes");

    assertThat(execute("reset Careful::Key --all-nodes")).isEqualTo("ASKS\nReally?");
    assertThat(asked).isEmpty();
    assertThat(execute("reset Careful::Key --yes")).isEqualTo("DONE\nCareful::Key is now off.");
  }

  /** Fails if {@code --all-nodes} is ignored, so that only the changes of this node are printed. */
  @Test
  void historyOfAllNodesContainsTheChangesOfEach() {
    peerReplies.add(new PeerSettingsClient.Reply("a", true, List.of("yesterday ada X::Y: 1 -> 2")));

    assertThat(execute("history 7 --all-nodes")).isEqualTo("DONE\na: yesterday ada X::Y: 1 -> 2");
    assertThat(asked).containsExactly(new OperatorRequest.GetHistory(7));
  }

  /**
   * Fails if the change is forwarded first: the other nodes would apply a value that this node
   * refuses.
   */
  @Test
  void changeRefusedByThisNodeIsNotForwarded() {
    assertThat(execute("set --all-nodes TCP::MaxConnections 0")).startsWith("REFUSED");
    assertThat(asked).isEmpty();
  }

  /** Fails if any line that can be typed ends in an exception. */
  @Test
  void anyRandomLineGetsAReplyAndRefusedOnesChangeNothing() {
    long seed = TestSeed.get();
    var random = new Random(seed);
    List<String> parts =
        List.of(
            "set",
            "get",
            "help",
            "TCP",
            "::",
            "MaxConnections",
            "Share",
            " ",
            "-1",
            "NaN",
            "'",
            "\\",
            "7",
            "s",
            "--all-nodes",
            "--yes",
            "#",
            "\t",
            "\u0000",
            "1e999",
            "history");
    for (int i = 0; i < 20_000; i++) {
      Sample before = live.now();
      String line =
          IntStream.range(0, random.nextInt(9))
              .mapToObj(_ -> parts.get(random.nextInt(parts.size())))
              .reduce("", String::concat);

      ConfigurationView view = console.answer(line, "ada");

      if (view.kind() == ConfigurationView.Kind.REFUSED) {
        assertThat(live.now()).as("seed %d, [%s]", seed, line).isEqualTo(before);
      }
    }
  }

  /** Fails if listeners that were notified before the failing one are left with the new value. */
  @Test
  void changeIsRolledBackWhenAListenerThrows() {
    var notified = new ArrayList<Integer>();
    live.onChange((_, after) -> notified.add(after.connections()));
    live.onChange((_, _) -> {
      throw new UnsupportedOperationException("made to break");
    });

    assertThat(execute("set TCP::MaxConnections 7"))
        .startsWith("REFUSED\nTCP::MaxConnections could not be changed");
    assertThat(live.now()).isEqualTo(Sample.FIRST);
    assertThat(notified).containsExactly(7, 100);
  }

  /** Fails if one of two concurrent changes of different keys is lost. */
  @Test
  void concurrentChangesOfDifferentKeysAreAllApplied() throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<String>> replies = new ArrayList<>();
      for (int i = 1; i <= 500; i++) {
        int value = i;
        replies.add(threads.submit(() -> execute("set TCP::MaxConnections " + value)));
        replies.add(threads.submit(() -> execute("set TCP::Pause %dms".formatted(value))));
      }
      for (int i = 0; i < replies.size(); i += 2) {
        assertThat(replies.get(i).get()).contains("is now %d.".formatted(i / 2 + 1));
      }
    }
    assertThat(live.now().connections()).isNotEqualTo(100);
    assertThat(live.now().pause()).isLessThan(Duration.ofSeconds(1));
  }
}
