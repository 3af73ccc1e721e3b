package io.cusinart.cli.up;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.console.ConsoleClient;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.TlsSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * A probe that asks a node at its port who it is. Thread-safe; blocks.
 *
 * <p>A prompt failure is no silence: the node may be at its limit of connections, or its
 * certificate may have expired, in which case it could not start again. Its console decides then. A
 * {@link DescriptorShortage} is no silence either.
 *
 * @param settings the nodes' settings; with TLS, the probe shows each node its own certificate
 */
public record IntroductionProbe(NodeSettings settings, Path directory)
    implements Predicate<NodeStatus> {

  private static final Duration PROMPT = Duration.ofSeconds(3);

  @Override
  public boolean test(NodeStatus node) {
    long startNanos = System.nanoTime();
    try (var client = OperatorClient.of(node.nodeEndpoint(), settingsFor(node.name()))) {
      client.introduction();
      return true;
    } catch (RuntimeFailure _) {
      Long pid = node.pid();
      return (pid != null && DescriptorShortage.affects(pid))
          || (System.nanoTime() - startNanos < PROMPT.toNanos() && consoleReplies(node));
    }
  }

  private NodeSettings settingsFor(String node) {
    TlsSettings tls = settings.kernel().tls();
    Path own = Path.of(tls.directory(), node);
    return tls.enabled() && Files.isDirectory(own) ? settings.withTls(own.toString()) : settings;
  }

  private boolean consoleReplies(NodeStatus node) {
    try (var console = new ConsoleClient(directory.resolve(node.name()))) {
      console.ask("keys");
      return true;
    } catch (RuntimeFailure _) {
      return false;
    }
  }
}
