package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.domain.JavaClass;
import com.typesafe.config.ConfigFactory;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.serialization.WireMessage;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that every message between nodes survives encoding and decoding, and that the encodings of
 * earlier versions in {@code golden/messages.txt} can still be read. For a new message or a new
 * encoding, add a line with {@code mvn test -Dtest=WireMessagesTest -Dgolden.add=true}.
 */
final class WireMessagesTest {

  private static final ActorTestKit KIT =
      ActorTestKit.create(
          "wire",
          ConfigFactory.parseString(
                  """
                  pekko.actor.provider = remote
                  pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                  """)
              .withFallback(ConfigFactory.load()));

  private static final Serialization SERIALIZATION = SerializationExtension.get(KIT.system());
  private static final Golden GOLDEN = Golden.of("messages.txt");
  private static final Map<String, WireMessage> SAMPLES = WireSamples.of(KIT.system());

  static Set<Map.Entry<String, WireMessage>> samples() {
    return SAMPLES.entrySet();
  }

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @ParameterizedTest
  @MethodSource("samples")
  void messageIsDecodedEqual(Map.Entry<String, WireMessage> sample) {
    KIT.serializationTestKit().verifySerialization(sample.getValue(), true);
  }

  /** Fails if a component is renamed, since messages of older versions could no longer be read. */
  @ParameterizedTest
  @MethodSource("samples")
  void messagesOfOlderVersionsAreDecoded(Map.Entry<String, WireMessage> sample) {
    var serializer = SERIALIZATION.findSerializerFor(sample.getValue());
    String manifest = Serializers.manifestFor(serializer, sample.getValue());

    assertThat(sample.getKey()).as("names begin with the manifest").startsWith(manifest);
    GOLDEN.check(
        sample.getKey(),
        SERIALIZATION.serialize(sample.getValue()).get(),
        bytes ->
            assertThat(SERIALIZATION.deserialize(bytes, serializer.identifier(), manifest).get())
                .isEqualTo(sample.getValue()));
  }

  /** Fails if a class is renamed or removed, since messages of older versions would be dropped. */
  @Test
  void everyGoldenLineBelongsToAMessage() {
    GOLDEN.checkNames(SAMPLES.keySet());
  }

  @Test
  @Tag("slow")
  void everyMessageHasASample() {
    Set<String> messages =
        Code.MAIN.stream()
            .filter(type -> type.isAssignableTo(WireMessage.class) && !type.isInterface())
            // Actors send this reply as two others.
            .filter(type -> !type.isEquivalentTo(Reply.WithWrites.class))
            .map(JavaClass::getName)
            .collect(Collectors.toSet());

    assertThat(messages).hasSizeGreaterThan(10);
    assertThat(SAMPLES.values().stream().map(each -> each.getClass().getName()))
        .as("new WireMessage types need a sample in WireSamples")
        .containsAll(messages);
  }

  /** A message with a component that is not encoded. */
  record IncompleteMessage(@com.fasterxml.jackson.annotation.JsonIgnore String lost)
      implements WireMessage {}

  @Test
  void messageThatLosesAComponentIsDetected() {
    assertThatThrownBy(() ->
            KIT.serializationTestKit().verifySerialization(new IncompleteMessage("text"), true))
        .isInstanceOf(Throwable.class);
  }
}
