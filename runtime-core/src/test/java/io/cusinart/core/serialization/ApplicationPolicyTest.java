package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Models.Box;
import com.acme.Models.Lru;
import com.acme.Models.Tuning;
import com.acme.Models.Twin;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.RuntimeFailure;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import scala.Tuple2;

/** Tests a codec without code shipping, whose only class of the application is {@link Box}. */
final class ApplicationPolicyTest {
  private final UserObjectCodec guarded = Codecs.allowing();
  private final UserObjectCodec shipped = guarded.forLoader(getClass().getClassLoader());
  private final UserObjectCodec codec = withBox(guarded);

  private static UserObjectCodec withBox(UserObjectCodec base) {
    return base.withApplicationClasses(
        ConfigFactory.parseMap(
            Map.of(ClassPolicy.APPLICATION_CLASSES, List.of(Box.class.getName()))));
  }

  private static Box copy(UserObjectCodec codec, Box box) {
    return (Box) requireNonNull(codec.decode(codec.encode(box)));
  }

  private void assertRefusedInBothDirections(UserObjectCodec codec, Object part, String reason) {
    var box = new Box("a", part);
    byte[] bytes = shipped.encode(box);

    assertThatThrownBy(() -> codec.encode(box))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining(reason);
    assertThatThrownBy(() -> codec.decode(bytes))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining(reason);
  }

  @Test
  void classOfTheApplicationHasTheEncodingOfAShippedBuild() {
    var box = new Box("a", null);
    box.content = box;

    Box copy = copy(codec, box);

    assertThat(copy.content).isSameAs(copy);
    assertThat(codec.encode(box)).isEqualTo(shipped.encode(box));
  }

  @Test
  void treesKeepTheirEncoding() {
    UserObjectCodec listing = Codecs.allowing("com.acme.*");
    List<Object> tree = List.of(new Tuning(), "a");

    assertThat(withBox(listing).encode(tree)).isEqualTo(listing.encode(tree));
  }

  @Test
  void classesOfLibrariesAndTheirClassObjectsAreRefused() {
    assertRefusedInBothDirections(codec, new Tuning(), "not a class of the application");
    assertRefusedInBothDirections(codec, new Tuning[0], "not a class of the application");
    assertRefusedInBothDirections(codec, Tuning.class, "not a class of the application");
    assertRefusedInBothDirections(codec, new Tuple2<>(1, 2), "belongs to the platform");
  }

  @Test
  void allowListDoesNotPermitSerializationMethods() {
    UserObjectCodec listing = withBox(Codecs.allowing("com.acme.*"));

    assertThat(copy(listing, new Box("a", new Tuning())).content).isInstanceOf(Tuning.class);
    assertRefusedInBothDirections(listing, new Twin(), "has serialization methods");
    assertRefusedInBothDirections(listing, new Lru(1), "has serialization methods");
  }

  @Test
  void clientAcceptsLibrariesOnceItHasSeenShipping() {
    var shipping = new AtomicBoolean();
    codec.allowBuildClassesWhen(shipping::get);
    assertRefusedInBothDirections(codec, new Tuning(), "not a class of the application");

    shipping.set(true);

    assertThat(copy(codec, new Box("a", new Tuning())).content).isInstanceOf(Tuning.class);
  }

  @Test
  void refusalsOfAProxyAndOfASerializableClassGiveTheRealReason() {
    Object proxy =
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Runnable.class}, (_, _, _) -> 0);

    assertThatThrownBy(() -> guarded.encode(proxy))
        .hasMessageContainingAll("a proxy of java.lang.Runnable", "task.service(Runnable.class)");
    assertThatThrownBy(() -> guarded.encode(new Twin()))
        .hasMessageContaining("implements Serializable but is not on the allow-list");
  }
}
