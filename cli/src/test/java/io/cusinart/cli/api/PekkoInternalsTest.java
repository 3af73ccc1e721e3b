package io.cusinart.cli.api;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Finds the uses of types and methods that Pekko marks as internal, in all modules of the product.
 * It cannot see a use by name, or most of what is only {@code private[pekko]} in Scala.
 */
final class PekkoInternalsTest {

  private static final String PEKKO = "org/apache/pekko/";

  /** Internals that lack Pekko's annotations. */
  private static final String UNMARKED_TYPES =
      ".*/((impl|internal)/.*|ActorCell|ArteryTransport|ClusterHeartbeatSender|RemoteActorRefProvider)";

  /** The uses that docs/internals/upgrading-pekko.md describes. Add no further one. */
  private static final String KNOWN_USES =
      """
      ActorPort ArteryTransport
      ActorPort RemoteActorRefProvider
      ArteryHandshakeLimiter ActorCell
      ArteryHandshakeLimiter FanIn
      ArteryHandshakeLimiter FanIn.OnError
      GossipPacer InternalClusterAction
      GossipPacer InternalClusterAction.GossipSpeedupTick
      GossipPacer InternalClusterAction.GossipTick
      GossipPacer InternalClusterAction.LeaderActionsTick
      GossipPacer InternalClusterAction.SendGossipTo
      HeartbeatMonitor ClusterHeartbeatSender
      HeartbeatMonitor ClusterHeartbeatSender.HeartbeatRsp
      MemberIncarnation ExtendedActorSystem.finalTerminate()
      MemberObserver ClusterEvent.ReachabilityChanged
      MemberObserver Reachability
      MemberObserver Reachability.Record
      PartitionResolver ClusterReadView
      PartitionResolver Reachability
      PekkoMembers ClusterHeartbeatReceiver
      PekkoMembers ClusterHeartbeatSender
      PekkoMembers ClusterHeartbeatSender.Heartbeat
      PekkoMembers ClusterReadView
      PekkoMembers InternalClusterAction
      PekkoMembers InternalClusterAction.ReapUnreachableTick
      PekkoMembers Reachability
      PekkoMembers Reachability.Record
      PlainCborSerializer JacksonSerializer
      StateSynchronizer Replicator.GetKeyIds
      StateSynchronizer Replicator.GetKeyIdsResult
      """;

  private final Map<String, ClassModel> pekkoClasses = new HashMap<>();

  private static List<Path> productClasses() throws IOException {
    try (Stream<Path> modules = Files.list(Path.of(".."))) {
      return modules
          .filter(module -> !module.endsWith("benchmarks"))
          .map(module -> module.resolve("target/classes"))
          .filter(Files::isDirectory)
          .flatMap(PekkoInternalsTest::classFilesIn)
          .toList();
    }
  }

  private static Stream<Path> classFilesIn(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(".class")).toList().stream();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private ClassModel pekkoClass(String name) {
    return pekkoClasses.computeIfAbsent(
        name,
        _ -> {
          try (InputStream in = getClass().getResourceAsStream("/" + name + ".class")) {
            return ClassFile.of().parse(requireNonNull(in, name).readAllBytes());
          } catch (IOException failed) {
            throw new UncheckedIOException(failed);
          }
        });
  }

  /** Tests for {@code InternalApi} and {@code InternalStableApi}. */
  private static boolean isMarked(AttributedElement element) {
    return element.findAttribute(Attributes.runtimeInvisibleAnnotations()).stream()
        .flatMap(attribute -> attribute.annotations().stream())
        .anyMatch(each -> each.className().stringValue().contains(PEKKO + "annotation/Internal"));
  }

  private boolean isInternalType(String name) {
    return name.startsWith(PEKKO)
        && (outermost(name).matches(UNMARKED_TYPES)
            || isMarked(pekkoClass(name))
            || isMarked(pekkoClass(outermost(name))));
  }

  private boolean isInternalMethod(MemberRefEntry called) {
    String owner = called.owner().asInternalName();
    return owner.startsWith(PEKKO)
        && !isInternalType(owner)
        && pekkoClass(owner).methods().stream()
            .filter(each -> each.methodName().equalsString(called.name().stringValue()))
            .filter(each -> each.methodType().equalsString(called.type().stringValue()))
            .anyMatch(PekkoInternalsTest::isMarked);
  }

  private static String outermost(String name) {
    return name.replaceFirst("\\$.*", "");
  }

  private static String simpleName(String name) {
    return name.substring(name.lastIndexOf('/') + 1).replaceFirst("\\$$", "").replace('$', '.');
  }

  private Set<String> internalsUsedBy(ClassModel user) {
    var used = new TreeSet<String>();
    for (PoolEntry entry : user.constantPool()) {
      if (entry instanceof ClassEntry type && isInternalType(type.asInternalName())) {
        used.add(simpleName(type.asInternalName()));
      } else if (entry instanceof MemberRefEntry called && isInternalMethod(called)) {
        used.add(simpleName(called.owner().asInternalName()) + "." + called.name() + "()");
      }
    }
    return used;
  }

  @Test
  void onlyTheKnownInternalsOfPekkoAreUsed() throws IOException {
    var uses = new TreeSet<String>();
    for (Path file : productClasses()) {
      ClassModel user = ClassFile.of().parse(file);
      String name = simpleName(outermost(user.thisClass().asInternalName()));
      internalsUsedBy(user).forEach(internal -> uses.add(name + " " + internal));
    }

    assertThat(uses).containsExactlyInAnyOrderElementsOf(KNOWN_USES.lines().toList());
  }
}
