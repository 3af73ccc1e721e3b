package io.cusinart.cli.hotspots;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.core.serialization.exceptions.ProgramLines;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import one.convert.Arguments;
import one.convert.CallStack;
import one.convert.FlameGraph;
import one.convert.Frame;

/** A flame graph in which the frames of programs stand out from the others. Not thread-safe. */
final class FlameGraphPage {
  private static final String TITLE = "cusinart hotspots";

  /** Replaces the library's legend, for which the two colors mean kinds of code. */
  private static final String LEGEND =
      """
      <dl class='frames'>
      <dt>Frames</dt>
      <dd style='background-color: #e17d00'>Your program and its libraries</dd>
      <dd style='background-color: #50e150'>Cusinart and the JDK</dd>
      <dt>Search</dt>
      <dd style='background-color: #ee00ee'>Matches</dd>
      </dl>
      """;

  private final FlameGraph graph =
      new FlameGraph(new Arguments("--inverted", "--title", TITLE + ": your code is orange"));
  private final Map<String, Byte> types = new HashMap<>();

  /**
   * Adds a stack, which begins with its innermost frame. Omits the frames through which the runtime
   * has called a program, so that the page opens on the program's code.
   */
  void add(List<StackTraceElement> stack, long weight) {
    List<String> all =
        stack.reversed().stream()
            .map(frame -> frame.getClassName() + "." + frame.getMethodName())
            .toList();
    List<String> ofProgram =
        all.stream().dropWhile(name -> knownTypeOf(name) != Frame.TYPE_KERNEL).toList();
    var calls = new CallStack();
    for (String name : ofProgram.isEmpty() ? all : ofProgram) {
      // The library puts names into a script, and escapes only quotes.
      calls.push(name.replaceAll("[/!\\p{Cntrl}]", "?"), knownTypeOf(name));
    }
    graph.addSample(calls, weight);
  }

  private byte knownTypeOf(String method) {
    return types.computeIfAbsent(method, FlameGraphPage::typeOf);
  }

  private static byte typeOf(String method) {
    boolean ofProgram = ProgramLines.find(List.of(method + "()")).isPresent();
    return ofProgram ? Frame.TYPE_KERNEL : Frame.TYPE_JIT_COMPILED;
  }

  /** Writes a page that needs no other file. */
  void write(Path file) throws IOException {
    var page = new ByteArrayOutputStream();
    graph.dump(page);
    Files.writeString(
        file,
        page.toString(UTF_8)
            .replaceFirst("<head>", "<head>\n<title>" + TITLE + "</title>")
            .replaceFirst("(?s)<dl class='frames'>.*?(?=<dl class='hotkeys'>)", LEGEND));
  }
}
