package io.cusinart.dist;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Calls functions until the optimizing compiler has compiled them, and prints their results and the
 * layout of objects. {@link HotCodeIT} compares the output in Cusinart's JVMs with that under
 * {@code java}. Each function copies part of a new copy of an array, which JDK 25 and 26 compile
 * wrongly if objects have compact headers (JDK-8380060). A second line tells whether a frequent
 * exception has kept its stack trace, which it does not under {@code java}.
 */
public final class HotCode {

  private static final int CALLS_PER_ROUND = 20_000;
  private static final byte[] TENANT = "a-tenant-with-thirty-two-letters".getBytes(UTF_8);

  /** One line calls all of these, so that the compiler inlines none of them there. */
  private static final Map<String, Supplier<Object>> FUNCTIONS =
      Map.of("token", new Token(), "key", new Key(), "field", new Field(), "traced", new Overrun());

  private static final List<String> LAYOUT_OPTIONS =
      List.of("UseCompactObjectHeaders", "ObjectAlignmentInBytes");

  private record Token() implements Supplier<Object> {
    @Override
    public Object get() {
      return Base64.getEncoder().encodeToString(TENANT).substring(0, 20);
    }
  }

  private record Key() implements Supplier<Object> {
    @Override
    public Object get() {
      return Arrays.copyOf("correct horse battery staple".getBytes(UTF_8), 16);
    }
  }

  private record Field() implements Supplier<Object> {
    @Override
    public Object get() {
      return Arrays.copyOfRange("INVOICE-BATCH-VERSION-2-OF-THE-SHOP".getBytes(UTF_8), 8, 24);
    }
  }

  /** Throws in each call, and returns whether the exception has a stack trace. */
  private static final class Overrun implements Supplier<Object> {
    private final int[] row = new int[1];
    private int index = 1;

    @Override
    public Object get() {
      try {
        index += row[index];
        return false;
      } catch (ArrayIndexOutOfBoundsException overrun) {
        return overrun.getStackTrace().length > 0;
      }
    }
  }

  private HotCode() {}

  /** Prints the report of a task if the argument is {@code task}, and otherwise that of main. */
  public static void main(String[] arguments) throws JMException {
    if (!arguments[0].equals("task")) {
      System.out.println(report());
      return;
    }
    try (var client = Cusinart.connect()) {
      System.out.println(client.engine().submit((Integer _, TaskContext _) -> report(), 0).join());
    }
  }

  private static String report() throws JMException {
    var results = new TreeMap<String, Object>();
    boolean optimized;
    do {
      optimized = areOptimized();
      for (int i = 0; i < CALLS_PER_ROUND; i++) {
        FUNCTIONS.forEach((name, function) -> results.put(name, function.get()));
      }
    } while (!optimized);
    var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    LAYOUT_OPTIONS.forEach(name -> results.put(name, jvm.getVMOption(name).getValue()));
    results.replaceAll((_, result) -> describe(result));
    Object traced = results.remove("traced");
    return "traced %s%nreport %s".formatted(traced, results);
  }

  /** Tests if the JVM lists code of tier 4 that is in use, which is state 0, for each function. */
  private static boolean areOptimized() throws JMException {
    var commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
    String compiled =
        (String)
            ManagementFactory.getPlatformMBeanServer()
                .invoke(commands, "compilerCodelist", new Object[0], new String[0]);
    return FUNCTIONS.values().stream()
        .allMatch(each -> compiled.contains(" 4 0 " + each.getClass().getName() + ".get("));
  }

  private static String describe(Object result) {
    String text = result instanceof byte[] bytes ? new String(bytes, UTF_8) : result.toString();
    return text.replace("\0", "\\0");
  }
}
