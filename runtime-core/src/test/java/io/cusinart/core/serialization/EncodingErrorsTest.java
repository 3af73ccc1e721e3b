package io.cusinart.core.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Shop;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.SerializationSettings;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the exact error messages of encoding, which users need in order to fix their classes. */
class EncodingErrorsTest {

  private final UserObjectCodec codec = Codecs.allowing();

  @Test
  void unlistedClassIsReportedWithItsPathAndTheSettingToAdd() {
    var sale = new Shop.Sale(new Shop.Customer("c", new Shop.Account("me", 1)));

    assertRejected(
        sale,
        "Sale.customer.socket: class com.acme.Shop$Account may not travel: it is not serializable; make it a record, or"
            + " give it a no-argument constructor and add \"com.acme.Shop$Account\" to"
            + " cusinart.serialization.allow");
  }

  @Test
  void platformClassIsReportedWithoutASettingToAdd() throws Exception {
    try (var socket = new Socket()) {
      assertRejected(
          new Shop.Sale(new Shop.Customer("c", socket)),
          "Sale.customer.socket: class java.net.Socket belongs to the platform and cannot be"
              + " allowed; send a value it can be made from");
    }
  }

  @Test
  void errorPathLeadsThroughListsAndMaps() {
    var map = new HashMap<Object, Object>();
    map.put("k", new Shop.Chain(new Object[] {1, new Thread()}));

    assertRejected(
        new Shop.Chain(List.of(1, map)),
        "Chain.next[1].value[0].next[1]: class java.lang.Thread belongs to the platform and cannot"
            + " be allowed; send a value it can be made from");
    assertRejected(
        new IdentityHashMap<>(),
        "IdentityHashMap: class java.util.IdentityHashMap belongs to the platform and cannot be"
            + " allowed; send a copy, made by new ArrayList<>(it), Set.copyOf or Map.copyOf");
  }

  @Test
  void classObjectIsRejectedWithTheRemedy() {
    assertRejected(
        new Shop.Chain(String.class),
        "Chain.next: class java.lang.Class belongs to the platform and cannot be allowed; send its"
            + " name");
  }

  /**
   * These collections compare by identity, lose entries by themselves, or could take hours to
   * decode.
   */
  @Test
  void collectionThatCannotKeepItsMeaningIsRejectedWithTheRemedy() {
    for (Object view :
        List.of(
            new IdentityHashMap<Thread, String>().keySet(),
            Collections.newSetFromMap(new IdentityHashMap<Thread, Boolean>()),
            new WeakHashMap<>(),
            new CopyOnWriteArraySet<>())) {
      assertThatThrownBy(() -> codec.encode(new Shop.Chain(view)))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageStartingWith("Chain.next: class " + view.getClass().getName() + " belongs")
          .hasMessageEndingWith(
              "send a copy, made by new ArrayList<>(it), Set.copyOf or Map.copyOf");
    }
  }

  @Test
  void comparatorLambdaOfTheJdkIsRejectedWithTheRemedy() {
    assertRejected(
        new TreeSet<>(Comparator.comparingInt(String::length)),
        "TreeSet[0]: a lambda of java.util.Comparator belongs to the platform and cannot be"
            + " allowed; make it a record or an enum of the application that implements"
            + " Comparator, or build it with Dataset.Ordering.by");
  }

  @Test
  void exceptionAsAValueIsRejectedWithTheRemedy() {
    assertRejected(
        new Shop.Chain(new IllegalStateException("x")),
        "Chain.next: class java.lang.IllegalStateException belongs to the platform and cannot be"
            + " allowed; throw it, or send its message");
    assertRejected(
        Codecs.allowing("com.acme.*"),
        new Shop.Chain(new Shop.SoldOut()),
        "Chain.next: class com.acme.Shop$SoldOut is an exception, whose trace and causes are not"
            + " serializable; throw it, or send its message");
  }

  /**
   * Fails if ClassPolicy allows every computation: compiled names of such classes change between
   * builds.
   */
  @Test
  void classDeclaredInAMethodIsReportedWithThatMethod() {
    assertRejected(
        new Shop.Task(Shop.anonymous(), 1),
        "Task.computation: class com.acme.Shop$1 is declared inside com.acme.Shop.anonymous, where"
            + " compiled names change from build to build; make it a lambda, a record or a static"
            + " nested class");
    assertRejected(
        new Shop.Task(Shop.local(), 1),
        "Task.computation: class com.acme.Shop$1Same is declared inside com.acme.Shop.local, where"
            + " compiled names change from build to build; make it a lambda, a record or a static"
            + " nested class");
  }

  @Test
  void innerClassIsReportedWithItsOuterClass() {
    assertRejected(
        Codecs.allowing("com.acme.*"),
        new Shop.Chain(new Shop.Outer().inner()),
        "Chain.next: class com.acme.Shop$Outer$Inner is an inner class and refers to its"
            + " com.acme.Shop$Outer; make it static, or a record");
  }

  @Test
  @SuppressWarnings("deprecation") // only the old constructors make such a locale
  void localeWithoutALanguageTagIsRejected() {
    assertRejected(
        new Shop.Chain(new Locale("de", "DE", "a b")),
        "Chain.next: locale [de_DE_a b] cannot be written as a language tag; send its parts");
  }

  /** Fails if UserObjectCodec has no message of its own for a ConcurrentModificationException. */
  @Test
  void listModifiedDuringEncodingIsRejectedWithTheRemedy() {
    var list = new ArrayList<Object>();
    list.add(new Shop.Chain(new Changing(list)));
    list.add("never reached");

    assertRejected(list, "ArrayList: changed while it was encoded; send a copy");
  }

  /** A record whose accessor changes the list that holds it. */
  record Changing(List<Object> list) {
    @Override
    public List<Object> list() {
      list.add("more");
      return List.of();
    }
  }

  @Test
  void classListedByNameOrPackageTravels() {
    var account = new Shop.Account("me", 1);

    for (String entry : List.of("com.acme.Shop$Account", "com.acme.*", "com.*")) {
      UserObjectCodec allowing = Codecs.allowing(entry);
      assertThat(allowing.decode(allowing.encode(account))).isEqualTo(account);
    }
    assertThatThrownBy(() -> Codecs.allowing("com.acm.*").encode(account))
        .isInstanceOf(RuntimeFailure.Invalid.class);
  }

  @Test
  void classAllowedOnlyAtTheSenderIsRejectedByTheReceiver() {
    byte[] bytes = Codecs.allowing("com.acme.*").encode(new Shop.Account("me", 1));

    // Fails if WireClasses.registrationOfUser does not call ClassPolicy.check.
    assertThatThrownBy(() -> codec.decode(bytes))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("class com.acme.Shop$Account may not travel");
  }

  @Test
  void allowedClassThatCannotBeInstantiatedIsRejected() {
    UserObjectCodec allowing = Codecs.allowing("com.acme.*");

    assertRejected(
        allowing,
        new Shop.Closed(1),
        "Closed: class com.acme.Shop$Closed has no no-argument constructor; add one (private will"
            + " do) or make it a record");
    assertThatThrownBy(() -> allowing.encode(new Shop.Derived()))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageStartingWith(
            "Derived: the fields of class com.acme.Shop$Derived cannot be read; make it a record: ")
        .hasMessageNotContaining("\n");
  }

  @Test
  void allowListEntryForEverythingOrForThePlatformIsRejected() {
    assertThatThrownBy(() -> Codecs.allowing("*"))
        .hasMessage(
            "cusinart.serialization.allow must hold class names or packages with .* but one is"
                + " [*]");
    assertThatThrownBy(() -> Codecs.allowing("java.util.*"))
        .hasMessage(
            "cusinart.serialization.allow must name application classes but one is [java.util.*],"
                + " of the platform; send a value it can be made from");
  }

  @Test
  void lambdaThatCapturesThisIsRejectedWithTheRemedy() {
    assertRejected(
        new Shop.Task(new Shop.Service().capturing(), 1),
        "Task.computation: lambda at com.acme.Shop$Service captures this (com.acme.Shop$Service);"
            + " make it a static method reference or copy what it needs into a local variable; get"
            + " a service or bean on the worker with task.service(Type.class)");
  }

  @Test
  void capturedValueThatCannotTravelIsReportedWithItsPath() {
    assertRejected(
        new Shop.Task(Shop.withSocket(), 1),
        "Task.computation.captured[0]: class java.net.Socket belongs to the platform and cannot be"
            + " allowed; send a value it can be made from");
    assertRejected(
        Shop.withPlainFunction(),
        "value.captured[0]: a lambda at com.acme.Shop is not Serializable; declare an interface"
            + " that extends java.util.function.Function and Serializable, or use a record");
  }

  @Test
  void valueOverTheSizeLimitIsReportedWithItsSize() {
    assertRejected(
        new byte[300_000],
        "byte[]: is 300004 bytes encoded, more than cusinart.serialization.max-bytes 196608; send"
            + " less, or raise it to at most 1 GiB");
  }

  @Test
  @Tag("slow")
  void valueThatExpandsExponentiallyIsRejectedQuickly() {
    Object shared = 1L;
    for (int i = 0; i < 60; i++) {
      shared = List.of(shared, shared);
    }

    // Never ends if KryoSession.encodedSize has no limit.
    assertRejected(
        shared,
        "List12: is at least 67305472 bytes encoded, more than cusinart.serialization.max-bytes"
            + " 196608; send less, or raise it to at most 1 GiB");
  }

  @Test
  void idleSessionReleasesTheBuffersOfALargeValue() {
    var session =
        new KryoSession(
            new SerializationSettings(List.of(), 64, 64 * 1_024 * 1_024),
            ClassPolicy.of(List.of()),
            new ValueSerializers(getClass().getClassLoader()),
            () -> false);
    // Small arrays, because the buffer of a single large one becomes the payload.
    var large = new ArrayList<>(Collections.nCopies(8 * 1_024, new byte[1_024]));
    session.write(large);
    session.writeTo(session.batchOutput(), large);
    assertThat(session.bufferedBytes()).isGreaterThan(16 * 1_024 * 1_024);
    session.shrinkBuffers();

    // Fails with 16 MiB if KryoSession.shrinkBuffers omits one of the two buffers.
    assertThat(session.bufferedBytes()).isLessThan(1_024 * 1_024);
    Payload again = session.write("still works");
    assertThat(session.read(again.array(), again.offset(), again.size())).isEqualTo("still works");
  }

  @Test
  void cycleIsReportedWithItsPath() {
    var list = new ArrayList<Object>();
    list.add(new Shop.Chain(list));

    // Fails if ObjectPath does not check the depth.
    assertRejected(
        new Shop.Chain(list),
        "Chain.next[0].next[0].next[0].next[0].next[0]...: is nested deeper than 64; break the"
            + " cycle, flatten it, or raise cusinart.serialization.max-depth");
  }

  @Test
  void deepestAllowedNestingFitsIntoASmallStack() throws Exception {
    UserObjectCodec deep = Codecs.create(256, Codecs.MAX_BYTES);
    Object value = 1;
    for (int i = 0; i < 256; i++) {
      value = i % 2 == 0 ? new Shop.Chain(value) : new Object[] {value};
    }
    Object chain = value;
    var failure = new Throwable[1];
    var small = new Thread(null, () -> deep.decode(deep.encode(chain)), "small stack", 512 * 1_024);
    small.setUncaughtExceptionHandler((thread, thrown) -> failure[0] = thrown);
    small.start();
    small.join();

    // With a limit of 2,000, this fails with a StackOverflowError in a freshly started JVM.
    assertThat(failure[0]).isNull();
    assertThatThrownBy(() -> deep.encode(new Shop.Chain(chain)))
        .hasMessageContaining("is nested deeper than 256");
  }

  @Test
  void exceptionOfARecordConstructorIsReportedInOneLine() {
    byte[] bytes = codec.encode(new Shop.Range(1, 2));
    bytes[bytes.length - 1] = 0; // to = 0

    assertThatThrownBy(() -> codec.decode(bytes))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessage(
            "cannot decode %d bytes at value: the constructor of record com.acme.Shop$Range threw:"
                    .formatted(bytes.length)
                + " java.lang.IllegalArgumentException: from must not exceed to");
  }

  /** Fails if HashCollisionLimit.check does nothing or is not called for one of the collections. */
  @Test
  void keysWithTheSameHashCodeAreLimited() {
    var sticky = IntStream.range(0, 1_001).mapToObj(Shop.Sticky::new).toList();
    var map = new ConcurrentHashMap<Object, Object>();
    sticky.forEach(key -> map.put(key, 1));
    for (Object table :
        List.of(
            new HashSet<>(sticky),
            Set.copyOf(sticky),
            Collections.synchronizedSet(new HashSet<>(sticky)),
            map.keySet(),
            map,
            new HashMap<>(map),
            Map.copyOf(map),
            Collections.synchronizedMap(map))) {
      byte[] bytes = codec.encode(table);
      assertThatThrownBy(() -> codec.decode(bytes))
          .as("%s", table.getClass())
          .hasMessage(
              "cannot decode %d bytes at value: has more than 1000 keys with one hash code; give"
                      .formatted(bytes.length)
                  + " their class a better hashCode, or use keys of one Comparable class");
    }
  }

  private void assertRejected(Object value, String message) {
    assertRejected(codec, value, message);
  }

  private static void assertRejected(UserObjectCodec codec, Object value, String message) {
    assertThatThrownBy(() -> codec.encode(value))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessage(message);
  }
}
