package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.acme.Models;
import com.acme.Models.Box;
import com.acme.Shop;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Fuzz;
import java.lang.ref.WeakReference;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.None$;
import scala.Tuple2;
import scala.collection.immutable.Nil$;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

/** Tests the codec of a shipped build, which needs no allow-list. */
// The tests know the classes of the values that they have put into boxes.
@Tag("cluster")
@SuppressWarnings("unchecked")
final class BuildClassesTest {
  private final UserObjectCodec guarded = Codecs.create(Codecs.MAX_DEPTH, 4 << 20);
  private final UserObjectCodec codec = guarded.forLoader(getClass().getClassLoader());

  private <T> T copy(T value) {
    return (T) requireNonNull(codec.decode(codec.encode(value)));
  }

  private static Box box(Object content) {
    return new Box("box", content);
  }

  private <T> T copyInBox(T value) {
    return (T) requireNonNull(copy(box(value)).content);
  }

  @Test
  void plainClassesKeepTheirOwnAndInheritedFields() {
    Box copy = copy(new Box("a", List.of(1L, "b")));

    assertThat(copy.name).isEqualTo("a");
    assertThat(copy.content).isEqualTo(List.of(1L, "b"));
    assertThat(copy(Models.repeated(7))).containsExactly(7, 7);
  }

  @Test
  void valuesThatAreAllowedAnywayKeepTheirEncoding() {
    UserObjectCodec listing = Codecs.allowing("com.acme.*");
    UserObjectCodec shipped = listing.forLoader(getClass().getClassLoader());

    UserObjectCodecTest.values()
        .forEach(value -> assertThat(shipped.encode(value)).isEqualTo(listing.encode(value)));
  }

  @Test
  void everyJdkValueCanBeAField() {
    var random = new Random(46);
    for (int i = 0; i < 200; i++) {
      Object value = RandomValues.value(random, 4);
      Object copy = copy(new Box("box", value)).content;
      assertThat(copy)
          .as("value %d of seed 46", i)
          .isEqualTo(guarded.decode(guarded.encode(value)));
    }
    assertThat(copyInBox(new Random(1)).nextLong()).isEqualTo(new Random(1).nextLong());
    assertThat(copyInBox(new AtomicLong(3))).hasValue(3);
    assertThat(copyInBox(new StringBuilder("ab")).toString()).isEqualTo("ab");
    assertThat(copyInBox(new EnumMap<DayOfWeek, Integer>(DayOfWeek.class)))
        .isInstanceOf(EnumMap.class);
  }

  @Test
  void sharedObjectsStayShared() {
    var items = new ArrayList<Integer>();
    var numbers = new double[2];

    List<Object> copy =
        copyInBox(List.<Object>of(items, Collections.unmodifiableList(items), numbers, numbers));
    ((List<Integer>) copy.get(0)).add(1);

    assertThat(copy.get(1)).isEqualTo(List.of(1));
    assertThat(copy.get(2)).isSameAs(copy.get(3));
  }

  @Test
  void lambdasMayCaptureObjectsInAnyOrder() {
    List<Object> copy = copyInBox(List.<Object>of(Shop.plus(1), List.of(Shop.plus(2))));

    assertThat(copy.getFirst()).hasSameClassAs(((List<?>) copy.getLast()).getFirst());
  }

  @Test
  void longChainsNeedNoStack() {
    var head = new Box("0", null);
    for (int i = 1; i < 50_000; i++) {
      var next = new Box("" + i, new HashSet<>(Set.of(head)));
      head.next = next;
      head = next;
    }

    Box copy = copy(head);

    int length = 1;
    while (copy.content instanceof Set<?> before) {
      var previous = (Box) before.iterator().next();
      assertThat(before.contains(previous) && copy.equals(previous.next)).isTrue();
      copy = previous;
      length++;
    }
    assertThat(length).isEqualTo(50_000);
  }

  @Test
  void cyclesMayPassThroughRecordsAndImmutableSets() {
    var member = new Box("member", null);
    var team = new Models.Team(List.of(member));
    member.content = Map.of(team, Set.of(member, box(1), new Box("other", 2)));

    Models.Team copy = copy(team);

    var content = (Map<Models.Team, Set<Box>>) requireNonNull(copy.members().getFirst().content);
    assertThat(content.keySet().iterator().next()).isSameAs(copy);
    assertThat(requireNonNull(content.get(copy)).contains(member)).isTrue();
  }

  @Test
  void hashSetsOfACycleAreRefilledWhenTheirKeysAreComplete() {
    List<Models.Vertex> all = IntStream.range(1, 5).mapToObj(Models.Vertex::new).toList();
    all.forEach(vertex -> vertex.neighbours.addAll(all));

    for (Models.Vertex vertex : copy(all)) {
      assertThat(vertex.neighbours).hasSize(4);
      assertThat(vertex.neighbours.containsAll(all)).isTrue();
    }
  }

  @Test
  void aCycleWithoutAPlainObjectIsRefused() {
    var list = new ArrayList<Object>();
    list.add(list);

    assertThatThrownBy(() -> copy(list))
        .hasMessageContaining("at java.util.ArrayList: is part of a cycle");
  }

  @Test
  void serializationMethodsAreCalled() {
    Models.Samples samples = copy(new Models.Samples("latency", 1.5, 2.5));

    assertThat(samples.values).containsExactly(1.5, 2.5);
    assertThat(List.of(samples.name, samples.unit, samples.validated))
        .containsExactly("latency", "ms", true);
    assertThat(copy(new Models.Greeter("ada")).worker.getName()).isEqualTo("ada");
  }

  @Test
  void objectsThatResolveToThemselvesMayFormACycle() {
    var twin = new Models.Twin();
    twin.other = new Models.Twin();
    twin.other.other = twin;

    Models.Twin copy = copy(twin);

    assertThat(requireNonNull(copy.other).other).isSameAs(copy);
    assertThat(copy.restored && copy.other.restored).isTrue();
  }

  @Test
  void subclassesOfJdkCollectionsKeepElementsAndBehaviour() {
    var cache = new Models.Lru(2);
    cache.put("a", 1);
    cache.put("b", 2);

    Models.Lru copy = copy(cache);
    assertThat(copy.get("a")).isEqualTo(1);
    copy.put("c", 3);

    assertThat(copy.keySet()).containsExactly("a", "c");
  }

  @Test
  void constantsKeepTheirIdentityUnlessTheirStateDiffers() {
    Models.Tuning.CURRENT.level = 5;
    byte[] tuned = codec.encode(Models.Tuning.CURRENT);
    Models.Tuning.CURRENT.level = 0;

    assertThat(copyInBox(Box.NIL)).isSameAs(Box.NIL);
    assertThat(((Models.Tuning) requireNonNull(codec.decode(tuned))).level).isEqualTo(5);
    assertThat(copyInBox(new Object())).isNotNull();
    assertRefused(box(Box.MISSING), "Box.content: is the constant com.acme.Models$Box.MISSING");
  }

  @Test
  void scalaValuesAreEqualAndSingletonsTheSame() {
    var numbers = CollectionConverters.asScala(IntStream.range(0, 1_000).boxed().toList());
    for (Object value :
        List.of(numbers.toList(), numbers.toVector(), numbers.toSet(), new Tuple2<>(1, "a"))) {
      assertThat(copy(value)).isEqualTo(value);
    }
    for (Object singleton : List.of(Nil$.MODULE$, None$.MODULE$, BoxedUnit.UNIT)) {
      assertThat(copy(singleton)).isSameAs(singleton);
    }
  }

  @Test
  void hashCodesOfOneJvmAreNotCopied() {
    var key = new Models.LazyKey();
    int hash = key.hashCode();

    assertThat(copy(key).hash).isZero();
    assertThat(key.hash).isEqualTo(hash);
    assertThat(copy(new Models.EagerKey("a"))).isEqualTo(new Models.EagerKey("a"));
    assertRefused(new Models.EagerKey(DayOfWeek.MONDAY), "stores its hash code in the field hash");
    assertThat(copy(new Models.OwnSet("a")).contains("a")).isTrue();
    assertRefused(new Models.OwnSet(new int[0]), "does not find its own keys");
  }

  @Test
  void theTypesOfThePlatformAndTheRuntimeStayRefused() {
    assertRefused(
        box(List.of(1, box(new Socket()))),
        "Box.content[1].content: class java.net.Socket belongs to the platform");
    assertRefused(box(new ProcessBuilder()), "java.lang.ProcessBuilder belongs to the platform");
    assertRefused(box(Runtime.class), "class object of java.lang.Runtime, which belongs to the");
    assertRefused(box(new javax.naming.CompositeName()), "CompositeName belongs to the platform");
    assertRefused(new Models.Background(), "extends java.lang.Thread, which belongs to the");
    assertRefused(box(codec), "UserObjectCodec belongs to the runtime");
  }

  @Test
  void aGuardedCodecNamesTheClassThatItDoesNotAllow() {
    byte[] bytes = codec.encode(List.of(box(1)));

    assertThatThrownBy(() -> guarded.decode(bytes))
        .hasMessageContaining("class com.acme.Models$Box may not travel");
  }

  @Test
  void aGraphIsMeasuredAgainstTheSizeLimit() {
    assertRefused(box(new byte[5 << 20]), "Box: is 52429");
  }

  @Test
  void graphsAndTreesShareABatch() {
    Payload batch;
    try (BatchEncoder writer = codec.writer()) {
      List.of("a", List.of("x".repeat(200), box(1)), 2).forEach(writer::add);
      batch = writer.take();
    }

    var values = new ArrayList<Object>();
    try (BatchDecoder reader = codec.reader(batch)) {
      while (reader.next()) {
        values.add(reader.value());
      }
    }
    assertThat(values).containsExactly("a", List.of("x".repeat(200), box(1)), 2);
    assertThat(batch.classes()).containsExactly(ClassFingerprint.of(Box.class));
  }

  @Test
  void theLoaderOfABuildCanBeCollected() throws Exception {
    WeakReference<ClassLoader> loader = useBuild();

    await()
        .atMost(Duration.ofSeconds(20))
        .until(() -> {
          System.gc();
          return loader.refersTo(null);
        });
  }

  private WeakReference<ClassLoader> useBuild() throws Exception {
    URL classes = Models.class.getProtectionDomain().getCodeSource().getLocation();
    try (var loader = new URLClassLoader(new URL[] {classes}, null)) {
      UserObjectCodec ofBuild = guarded.forLoader(loader);
      for (Class<?> type : List.of(Models.Vertex.class, Models.Lru.class)) {
        Object value = loader.loadClass(type.getName()).getConstructor(int.class).newInstance(1);
        assertThat(ofBuild.decode(ofBuild.encode(value))).hasSameClassAs(value);
      }
      Object twin = loader.loadClass(Models.Twin.class.getName()).getConstructor().newInstance();
      assertThat(ofBuild.decode(ofBuild.encode(twin))).hasSameClassAs(twin);
      return new WeakReference<>(loader);
    }
  }

  @Test
  void anyBytesAreDecodedOrRejected() throws InterruptedException {
    var cycle = box(1);
    cycle.content = List.of(cycle, new Object[] {cycle}, Shop.plus(1), Box.NIL, Box.class);
    var cache = new Models.Lru(2);
    cache.put("a", 1);
    Stream<byte[]> corpus =
        Stream.of(cycle, cache, new Models.Samples("a", 1), new Models.Greeter("a"))
            .map(codec::encode);

    Fuzz.of("graphs", corpus, RuntimeFailure.Invalid.class, this::decodeOrReject).repeatably(5_000);
  }

  private void decodeOrReject(byte[] input) {
    try {
      codec.decode(input);
    } catch (IncompatibleClassException otherClass) {
      throw new RuntimeFailure.Invalid(otherClass.problem());
    }
  }

  private void assertRefused(Object value, String message) {
    assertThatThrownBy(() -> copy(value))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("\n");
  }
}
