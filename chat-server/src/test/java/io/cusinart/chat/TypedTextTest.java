package io.cusinart.chat;

import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Text as terminals, telnet clients and pasted files send it to a real server. */
@Tag("cluster")
@SuppressWarnings("NullAway.Init") // assigned before the tests
@Tag("slow")
final class TypedTextTest {

  private static final String PROMPT = "What is your name ?";

  private static LocalCluster cluster;

  /** Each test has a room of its own, so that nobody reads who has left the one before. */
  private ChatServer server;

  private Talker user;

  @BeforeAll
  static void start() {
    cluster = Cusinart.local(1);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void connect() throws IOException {
    server =
        ChatServer.start(
            cluster.nodes().getFirst(),
            ChatSettings.defaults().withPort(0),
            new ChatLog(_ -> {}, _ -> {}));
    user = Talker.connect(server.port());
    user.reads(PROMPT);
  }

  @AfterEach
  void leave() throws IOException {
    user.close();
    server.close();
  }

  /** A char for each byte, as {@link Talker} reads and writes. */
  private static String bytes(String text, Charset charset) {
    return new String(text.getBytes(charset), StandardCharsets.ISO_8859_1);
  }

  private static String utf8(String text) {
    return bytes(text, StandardCharsets.UTF_8);
  }

  @Test
  void requestOfAWebPageJoinsNobody() {
    user.writeBytes("POST / HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\npage\nhello\n");

    user.reads("This port is for a chat client such as nc, not for HTTP.");
    user.isCutOff();
  }

  @Test
  void telnetCtrlCIsAnsweredAndTheNextLineIsWhole() {
    user.writeBytes("tina\r\n");
    user.reads("*** tina has connected");

    user.writeBytes("\u00ff\u00f4\u00ff\u00fd\u0006");
    user.writeBytes(utf8("still hère\r\n"));

    user.reads("\u00ff\u00fc\u0006" + utf8("<tina>: still hère"));
  }

  @Test
  void optionsThatATelnetClientOffersOnConnectingAreRefusedAndDoNotReachTheName() {
    user.writeBytes("\u00ff\u00fb\u001f\u00ff\u00fd\u0001paul\r\n");

    user.reads("\u00ff\u00fe\u001f\u00ff\u00fc\u0001*** paul has connected");
  }

  @Test
  void ctrlDOnAnEmptyLineLeavesTheChat() {
    user.writeBytes("dora\r\n");
    user.reads("*** dora has connected");

    user.writeBytes("\u0004");

    user.isCutOff();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r", "\r\u0000", "\u0085", "\u2028", "\u2029"})
  void everyLineEndThatEditorsWriteEndsALine(String end) {
    user.writeBytes(utf8("lena" + end + "one" + end + "two" + end));

    user.reads("*** lena has connected", "<lena>: one", "<lena>: two");
  }

  @Test
  void aByteOrderMarkAtTheStartIsNoPartOfTheNameOrOfACommand() {
    user.writeBytes(utf8("\ufeffbom\n\ufeff/tell bom x\n"));

    user.reads("*** bom has connected", "*bom*: x");
  }

  @Test
  void backspaceErasesTheCharacterBeforeIt() {
    user.writeBytes(utf8("zoé\u007fe\n"));

    user.reads("*** zoe has connected");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/tell\u00a0nora x",
        "\u00a0/tell nora\u202fx",
        "\u3000\uff0ftell\u3000nora\u3000x"
      })
  void nonBreakingAndWideSpacesSeparateTheWordsOfACommand(String line) {
    user.writeBytes("nora\n");
    user.reads("*** nora has connected");

    user.writeBytes(utf8(line + "\n"));

    user.reads("*nora*: x");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"jose\u0301 b", "jos\u00e9\u00a0b", "j\u043es\u00e9 b", "jos\u00e9 \u200bb "})
  void aNameThatLooksLikeAnotherIsInUse(String name) throws IOException {
    user.writeBytes(utf8("jos\u00e9 b\n"));
    user.reads(utf8("*** jos\u00e9 b has connected"));

    try (Talker other = Talker.connect(server.port())) {
      other.writeBytes(utf8(name + "\n"));

      other.reads(PROMPT, utf8("the name " + name + " is in use, choose another"), PROMPT);
    }
  }

  @Test
  void aNameInLatin1IsRefusedWithTheCure() {
    user.writeBytes(bytes("J\u00fcrgen\n", StandardCharsets.ISO_8859_1));

    user.reads(
        "this name is not UTF-8: set your terminal to UTF-8, use nc instead of telnet, or choose another",
        PROMPT);
  }

  @Test
  void textInWindows1252IsRelayedAndItsWriterIsToldOnce() {
    user.writeBytes("walt\n");
    user.reads("*** walt has connected");

    user.writeBytes("\u0080 5\n\u0080 6\nend\n");

    user.reads(
        "*** your text is not UTF-8, others may see wrong characters: set your terminal to UTF-8, or use nc instead of telnet",
        "<walt>: \u0080 5",
        "<walt>: \u0080 6",
        "<walt>: end");
  }

  @Test
  void aNameInUtf16IsRefused() {
    user.writeBytes(bytes("\ufeffann\n", StandardCharsets.UTF_16BE));

    user.reads(
        "this name is not UTF-8: set your terminal to UTF-8, use nc instead of telnet, or choose another",
        PROMPT);
  }

  @Test
  @ResourceLock(Resources.LOCALE)
  void numbersAreWrittenInAsciiDigitsInEveryLocale() throws IOException {
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.forLanguageTag("ar-EG-u-nu-arab"));
    try {
      user.write("omar");
      user.reads("*** omar has connected");
      user.write("x".repeat(5_000));

      user.reads("*** not sent: a line has at most 4096 bytes");
    } finally {
      Locale.setDefault(before);
    }
  }
}
