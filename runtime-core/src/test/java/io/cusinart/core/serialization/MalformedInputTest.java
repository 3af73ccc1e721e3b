package io.cusinart.core.serialization;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Shop;
import com.esotericsoftware.kryo.io.Output;
import io.cusinart.api.RuntimeFailure;
import java.util.Base64;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that malformed and malicious messages are rejected without allocating much memory. Tests
 * run with 512 MiB of heap.
 */
@Tag("slow")
class MalformedInputTest {

  private static final int NAMED = 1;
  private static final int LAMBDA = 2;
  private static final int ARRAY = 3;
  private static final int FIRST_ID = 4;

  private final UserObjectCodec codec = Codecs.allowing("com.acme.Shop$Account");

  /**
   * The ids belong to: String, byte[], char[], short[], int[], long[], float[], double[],
   * boolean[], Object[], String[], BigInteger, ArrayList, LinkedList, HashSet, Set.of, EnumSet,
   * TreeSet, HashMap, TreeMap, BitSet, Map.entry, PriorityQueue, the concurrent collections, a
   * reversed comparator, the synchronized collections.
   *
   * <p>Fails with an OutOfMemoryError if GuardedInput.claimElements does not check anything.
   */
  @ParameterizedTest
  @ValueSource(
      ints = {
        1, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 50, 51, 70, 72, 76, 90, 80, 91, 49, 62, 65,
        66, 67, 68, 78, 87, 98, 99, 113, 120, 121, 122, 123, 124, 125, 126, 127, 114
      })
  void hugeDeclaredLengthIsRejectedBeforeAllocation(int id) {
    for (int length :
        new int[] {1_900_000_000, Integer.MAX_VALUE, -1, Integer.MIN_VALUE, 250_000}) {
      byte[] bytes =
          bytes(out -> {
            out.writeVarInt(id + FIRST_ID, true);
            if (id == 1) {
              out.writeVarIntFlag(true, length, true);
            } else {
              out.writeVarInt(length, true);
            }
            out.writeBytes(new byte[3]);
          });
      assertRejected(bytes);
    }
  }

  @Test
  void hugeArrayOfRecordsIsRejected() {
    assertRejected(
        bytes(out -> {
          out.writeVarInt(ARRAY, true);
          out.writeVarInt(1, true);
          writeClassName(out, "com.acme.Shop$Line", ClassFingerprint.of(Shop.Line.class));
          out.writeVarInt(500_000_000, true);
        }));
  }

  @Test
  void declaredLengthsThatFitOnlySeparatelyAreRejected() {
    int most = 100_000;
    byte[] bytes =
        bytes(out -> {
          for (int i = 0; i < 3; i++) {
            out.writeVarInt(18 + FIRST_ID, true);
            out.writeVarInt(most, true);
          }
          out.writeBytes(new byte[most]);
        });

    // Fails if GuardedInput.claimElements does not add up the claimed lengths.
    assertThatThrownBy(() -> codec.decode(bytes))
        .hasMessageContaining(
            "value[0]: declares 100000 elements of at least 1 bytes but only 12 bytes");
  }

  @ParameterizedTest
  @CsvSource({"18,1", "50,1", "54,1", "61,65", "80,1"})
  void deepNestingIsRejectedAtTheDepthLimit(int id, int length) {
    byte[] bytes =
        bytes(out -> {
          for (int i = 0; i < 90_000; i++) {
            out.writeVarInt(id + FIRST_ID, true);
            out.writeVarInt(length, true);
          }
        });

    // Fails if ObjectPath does not check the depth.
    assertThatThrownBy(() -> codec.decode(bytes))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("is nested deeper than 64; break the cycle");
  }

  @Test
  void messageOverTheSizeLimitIsRejectedBeforeDecoding() {
    byte[] bytes =
        bytes(out -> {
          for (int i = 0; i < 200_000; i++) {
            out.writeVarInt(18 + FIRST_ID, true);
            out.writeVarInt(1, true);
          }
        });

    assertThatThrownBy(() -> codec.decode(bytes))
        .hasMessage(
            "cannot decode 400000 bytes: more than cusinart.serialization.max-bytes 196608; raise"
                + " it on this node");
  }

  /**
   * Fails if checkName is not called: the class is then loaded, and at best rejected because of its
   * fields.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "javax.management.BadAttributeValueExpException",
        "com.sun.rowset.JdbcRowSetImpl",
        "java.lang.ProcessBuilder",
        "java.util.PriorityQueue",
        "java.net.URL",
        "jdk.internal.misc.Unsafe",
        "sun.misc.Unsafe",
        "scala.Function1",
        "org.apache.pekko.actor.ActorSystem",
        "com.esotericsoftware.kryo.Kryo"
      })
  void platformClassIsRejectedWithoutBeingLoaded(String name) {
    var loader = new RecordingClassLoader();
    UserObjectCodec recordingCodec = Codecs.loadingWith(loader);

    assertThatThrownBy(() -> recordingCodec.decode(valueOfClass(name)))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("class %s belongs to the platform", name);
    assertThat(loader.requestedNames()).doesNotContain(name);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"[Ljava.lang.String;", "[[[[[I", "com/acme/Shop", "", "a\nb", "../x", ".a", "a."})
  void malformedClassNameIsRejected(String name) {
    assertThatThrownBy(() -> codec.decode(valueOfClass(name)))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("is not a class name")
        .hasMessageNotContaining("\n");
  }

  @Test
  void overlongClassNameIsRejected() {
    assertThatThrownBy(() -> codec.decode(valueOfClass("a".repeat(100_000))))
        .hasMessageContaining("a class name has 100000 characters, more than 512");
  }

  @Test
  void deniedClassIsNeverInitialized() throws ClassNotFoundException {
    System.clearProperty("com.acme.loud");
    String loud = "com.acme.Shop$Loud";
    long fingerprint =
        ClassFingerprint.of(Class.forName(loud, false, MalformedInputTest.class.getClassLoader()));

    assertThatThrownBy(() -> codec.decode(bytes(out -> writeClassName(out, loud, fingerprint))))
        .hasMessageContaining("class com.acme.Shop$Loud may not travel");

    // Fails if ApplicationClasses.find initializes the class.
    assertThat(System.getProperty("com.acme.loud")).isNull();
  }

  @Test
  void missingClassIsReportedByName() {
    assertThatThrownBy(() -> codec.decode(valueOfClass("com.acme.Gone")))
        .hasMessageContaining("class com.acme.Gone is not on this node");
  }

  @Test
  void recordOfAnotherBuildIsRejectedInsteadOfMisread() {
    byte[] bytes =
        bytes(out -> {
          writeClassName(out, "com.acme.Shop$Circle", ClassFingerprint.of(Shop.Circle.class) + 1);
          out.writeDouble(1);
        });

    // Fails if ClassNames.read does not compare fingerprints.
    assertThatThrownBy(() -> codec.decode(bytes))
        .isInstanceOf(IncompatibleClassException.class)
        .hasMessageContaining(
            "class com.acme.Shop$Circle is from another build than the sender's; run one");
  }

  /** Fails if ClassNames.read trusts a known fingerprint without comparing the class name. */
  @Test
  void knownFingerprintWithAnotherClassNameIsRejected() {
    byte[] circle = codec.encode(new Shop.Circle(1));
    assertThat(codec.decode(circle)).isEqualTo(new Shop.Circle(1));
    byte[] square = new String(circle, ISO_8859_1).replace("$Circl", "$Squar").getBytes(ISO_8859_1);

    assertThatThrownBy(() -> codec.decode(square))
        .isInstanceOf(IncompatibleClassException.class)
        .hasMessageContaining("class com.acme.Shop$Square is from another build");
  }

  /** Fails if GuardedInput.skipIfNext compares bytes beyond the end of the value. */
  @Test
  void truncatedClassNameIsNotReadBeyondItsEnd() {
    byte[] nothingButName = codec.encode(new Shop.Doubler());
    assertThat(codec.decode(nothingButName)).isInstanceOf(Shop.Doubler.class);

    for (int size = 0; size < nothingButName.length; size++) {
      var cut = new Payload(nothingButName, 0, size);
      assertThatThrownBy(() -> codec.decode(cut))
          .as("%d bytes", size)
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageNotContaining("\n");
    }
  }

  /**
   * Fails if ClassPolicy.check allows platform classes: reading the array has already loaded the
   * class.
   */
  @Test
  void platformClassMayBeAnArrayElementTypeButNotAValue() {
    String name = "java.lang.ProcessBuilder";
    byte[] array =
        bytes(out -> {
          out.writeVarInt(ARRAY, true);
          out.writeVarInt(1, true);
          writeClassName(out, name, ClassFingerprint.of(ProcessBuilder.class));
          out.writeVarInt(0, true);
        });
    assertThat(codec.decode(array)).isInstanceOf(ProcessBuilder[].class);

    byte[] value =
        bytes(out -> writeClassName(out, name, ClassFingerprint.of(ProcessBuilder.class)));
    assertThatThrownBy(() -> codec.decode(value))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("class java.lang.ProcessBuilder belongs to the platform");
  }

  /** The message has a string in the place of an enum constant. */
  @Test
  void recordComponentOfTheWrongClassIsRejected() {
    byte[] bytes =
        bytes(out -> {
          writeClassName(out, "com.acme.Shop$Square", ClassFingerprint.of(Shop.Square.class));
          out.writeVarInt(3, true);
          out.writeVarInt(1 + FIRST_ID, true);
          out.writeString("no color");
        });

    assertThatThrownBy(() -> codec.decode(bytes))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("record com.acme.Shop$Square cannot be created from these values")
        .hasMessageNotContaining("\n");
  }

  @Test
  void lambdaMissingFromItsClassIsRejected() {
    byte[] bytes = codec.encode(Shop.plus(1));
    String text = new String(bytes, ISO_8859_1);
    byte[] other = text.replace("lambda$plus", "lambda$evil").getBytes(ISO_8859_1);

    assertThatThrownBy(() -> codec.decode(other))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("is not known here; run one version on every node");
  }

  @ParameterizedTest
  @ValueSource(strings = {"java.util.Comparator", "java.util.Map$Entry"})
  void lambdaOfAPlatformClassIsRejected(String host) {
    byte[] bytes =
        bytes(out -> {
          out.writeVarInt(LAMBDA, true);
          out.writeVarInt(0, true);
          out.writeLong(0);
          out.writeString(host);
        });

    assertThatThrownBy(() -> codec.decode(bytes)).hasMessageContaining("belongs to the platform");
  }

  @Test
  void javaSerializationStreamIsRejected() {
    assertRejected(
        Base64.getDecoder().decode("rO0ABXNyABFqYXZhLnV0aWwuSGFzaE1hcAUH2sHDFmDRAwACRgAK"));
    assertRejected("rO0ABXNyABFqYXZhLnV0aWwuSGFzaE1hcA==".getBytes(ISO_8859_1));
    assertRejected(new byte[0]);
  }

  @Test
  void bytesAfterTheValueAreRejected() {
    assertThatThrownBy(() -> codec.decode(new byte[] {0, 0}))
        .hasMessage("cannot decode 2 bytes at value: 1 bytes are left over");
  }

  private static byte[] valueOfClass(String name) {
    return bytes(out -> writeClassName(out, name, 0));
  }

  private static void writeClassName(Output out, String name, long fingerprint) {
    out.writeVarInt(NAMED, true);
    out.writeVarInt(0, true);
    out.writeLong(fingerprint);
    out.writeString(name);
  }

  private static byte[] bytes(Consumer<Output> write) {
    var out = new Output(64, -1);
    write.accept(out);
    return out.toBytes();
  }

  private void assertRejected(byte[] bytes) {
    assertThatThrownBy(() -> codec.decode(bytes))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageNotContaining("\n");
  }
}
