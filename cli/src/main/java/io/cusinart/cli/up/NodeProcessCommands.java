package io.cusinart.cli.up;

import io.cusinart.childjvms.CommandJvm;
import io.cusinart.childjvms.JvmTuning;
import io.cusinart.cli.logging.NodeLogService;
import io.cusinart.cli.logging.RotatedLog;
import io.cusinart.cli.options.SharedConfig;
import io.cusinart.cli.options.UserLocale;
import io.cusinart.process.JavaCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Creates the command line of each node of a local cluster, which is {@code cusinart node} in its
 * own JVM. Thread-safe.
 *
 * <p>The first seed forms the cluster if no other seed lets it join. At its first start it asks the
 * others for one second. After a restart it asks for longer, because the others may be up but slow,
 * and it must not form a second cluster.
 */
public final class NodeProcessCommands implements NodeCommandFactory {

  /** Options that the JVM refuses together with the launcher's AOT cache. */
  private static final Pattern CLASS_CACHE =
      Pattern.compile("(-XX:AOT(Cache|Mode|Configuration)|-Xshare:|-XX:SharedArchiveFile).*");

  private static final Duration RESTART_FORM_AFTER = Duration.ofSeconds(10);

  private final List<String> moreJvmArgs;
  private final List<String> moreArgs;
  private final Duration restartFormAfter;
  private final int processorsPerNode;
  private final Function<String, List<String>> heapArgs;
  private final Set<String> startedBefore = ConcurrentHashMap.newKeySet();

  /**
   * Creates commands with these JVM arguments in addition to the default ones, for nodes that have
   * one processor each.
   */
  public NodeProcessCommands(List<String> moreJvmArgs) {
    this(moreJvmArgs, List.of(), RESTART_FORM_AFTER, 1, _ -> List.of());
  }

  private NodeProcessCommands(
      List<String> moreJvmArgs,
      List<String> moreArgs,
      Duration restartFormAfter,
      int processorsPerNode,
      Function<String, List<String>> heapArgs) {
    this.moreJvmArgs = List.copyOf(moreJvmArgs);
    this.moreArgs = List.copyOf(moreArgs);
    this.restartFormAfter = restartFormAfter;
    this.processorsPerNode = processorsPerNode;
    this.heapArgs = heapArgs;
  }

  /** Returns commands for this many nodes, which share the processors of this machine. */
  public NodeProcessCommands forNodes(int count) {
    int processors = Runtime.getRuntime().availableProcessors();
    List<String> options = JvmOptions.inEffect(moreJvmArgs, System.getenv());
    var jvmArgs = new ArrayList<>(CrowdedMachine.arguments(count, processors, options));
    jvmArgs.addAll(moreJvmArgs);
    int usable = CrowdedMachine.isCrowded(count, processors) ? 1 : processors;
    return new NodeProcessCommands(jvmArgs, moreArgs, restartFormAfter, usable, heapArgs);
  }

  /**
   * Returns commands with the JVM arguments for the heap that a function gives each node's name.
   */
  NodeProcessCommands withHeaps(Function<String, List<String>> newHeapArgs) {
    return new NodeProcessCommands(
        moreJvmArgs, moreArgs, restartFormAfter, processorsPerNode, newHeapArgs);
  }

  /**
   * Returns commands that use this settings file. If it sets a longer {@code form-after}, that also
   * applies to restarts.
   */
  public NodeProcessCommands withConfig(SharedConfig config) {
    boolean longer = config.formAfter().compareTo(restartFormAfter) > 0;
    return new NodeProcessCommands(
            moreJvmArgs,
            moreArgs,
            longer ? config.formAfter() : restartFormAfter,
            processorsPerNode,
            heapArgs)
        .plusArgs(config.arguments());
  }

  /**
   * Returns commands with TLS. Each node's certificate is in a subdirectory named after the node.
   */
  public NodeProcessCommands withTls(Path directory) {
    return plusArgs(List.of("--tls", directory.toAbsolutePath().toString()));
  }

  /** Returns commands with further arguments for {@code cusinart node}. */
  public NodeProcessCommands plusArgs(List<String> more) {
    return new NodeProcessCommands(
        moreJvmArgs,
        Stream.concat(moreArgs.stream(), more.stream()).toList(),
        restartFormAfter,
        processorsPerNode,
        heapArgs);
  }

  @Override
  public JavaCommand command(NodeSpec spec) {
    var args = new ArrayList<>(List.of("node", "--name", spec.name()));
    args.addAll(List.of("--port", Integer.toString(spec.port())));
    args.addAll(List.of("--data", spec.directory().toAbsolutePath().toString()));
    spec.seeds().forEach(seed -> args.addAll(List.of("--seed", seed)));
    args.addAll(moreArgs);
    boolean restart = !startedBefore.add(spec.name());
    Path log = RotatedLog.ofSupervised(spec.directory().toAbsolutePath()).file();
    return jvm(CommandJvm.create(), heapArgs.apply(spec.name()), restart)
        .plusJvmArgs("-D" + NodeLogService.FILE_PROPERTY + "=" + log)
        .withArgs(args);
  }

  /**
   * Returns a command that runs a class in a JVM like that of a node, but with the default heap.
   */
  JavaCommand jvm(Class<?> main) {
    return jvm(JavaCommand.of(main), List.of(), false);
  }

  private JavaCommand jvm(JavaCommand main, List<String> heap, boolean restart) {
    List<String> jvmArgs = Stream.concat(heap.stream(), moreJvmArgs.stream()).toList();
    List<String> options = JvmOptions.inEffect(jvmArgs, System.getenv());
    JavaCommand plain =
        main.plusJvmArgs(CollectorPolicy.arguments(jvmArgs, System.getenv(), processorsPerNode))
            .plusJvmArgs(JvmTuning.forNode(options, moreArgs))
            // Keeps machine code for one CPU model out of AOT caches; see the launcher.
            .plusJvmArgs("-XX:-AOTAdapterCaching");
    boolean cached =
        options.stream().noneMatch(CLASS_CACHE.asMatchPredicate())
            && !CollectorPolicy.needsFullPointers(options);
    return (cached ? plain.withAotCache() : plain)
        .plusJvmArgs(
            restart
                ? List.of(
                    String.format(
                        Locale.ROOT,
                        "-Dcusinart.cluster.form-after=%dms",
                        restartFormAfter.toMillis()))
                : List.of())
        .plusJvmArgs(UserLocale.ofThisJvm().jvmOptions(jvmArgs))
        .plusJvmArgs(jvmArgs);
  }
}
