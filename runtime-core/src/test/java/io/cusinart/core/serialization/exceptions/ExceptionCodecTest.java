package io.cusinart.core.serialization.exceptions;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Fuzz;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.settings.SerializationSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Exceptions of listed classes arrive as objects, and all others as text. */
@SuppressWarnings("serial") // These exceptions are not written by Java serialization.
final class ExceptionCodecTest {

  private static final List<String> ALL = List.of(ExceptionCodecTest.class.getPackageName() + ".*");
  private static final SerializationSettings SETTINGS =
      new SerializationSettings(List.of(), 64, 1 << 20);
  private static final UserObjectCodec VALUES =
      UserObjectCodec.create(SETTINGS, ExceptionCodecTest.class.getClassLoader());

  record Article(long id) {}

  static class ShopException extends IllegalStateException {
    final int status;

    ShopException(String message, int status, @Nullable Throwable cause) {
      super(message, cause);
      this.status = status;
    }

    @Override
    public String getMessage() {
      return status + " " + super.getMessage();
    }
  }

  static final class Rejected extends ShopException {
    final Object what;

    Rejected(Object what, @Nullable Throwable cause) {
      super("rejected", 404, cause);
      this.what = what;
    }
  }

  static final class WithJdkFields extends SQLException {}

  static final class NeedsTransientField extends Exception {
    private final transient StringBuilder text = new StringBuilder("text");

    @Override
    public String getMessage() {
      return text.toString();
    }
  }

  static final class NotAllowed {}

  private static @Nullable Payload encode(Throwable thrown) {
    return new ExceptionCodec(VALUES, ALL).encode(thrown);
  }

  private static RuntimeFailure undecoded(Throwable thrown, @Nullable Payload encoded) {
    var text = new StringWriter();
    thrown.printStackTrace(new PrintWriter(text));
    return ExceptionCodec.undecoded(
        new NodeId("a"), thrown.getClass().getName(), "message", text.toString(), encoded);
  }

  private static RuntimeFailure send(Throwable thrown) {
    return new ExceptionCodec(VALUES, ALL).decode(undecoded(thrown, encode(thrown)));
  }

  @Test
  void exceptionArrivesWithFieldsMessageStackAndCauses() {
    var root = new ShopException("root", 500, new ArithmeticException("zero"));
    var thrown = new Rejected(List.of(new Article(7)), new IOException("between", root));
    thrown.addSuppressed(new IOException("also"));

    RuntimeFailure failure = send(thrown);

    var copy = (Rejected) requireNonNull(failure.getCause());
    assertThat(copy.what).isEqualTo(List.of(new Article(7)));
    assertThat(copy.getStackTrace()[0]).hasToString(thrown.getStackTrace()[0].toString());
    assertThat(copy.getSuppressed()).singleElement().hasToString("java.io.IOException: also");
    List<Throwable> chain = ExceptionCodec.chainOf(copy);
    assertThat(chain.toString()).isEqualTo(ExceptionCodec.chainOf(thrown).toString());
    assertThat(chain.get(2)).isExactlyInstanceOf(ShopException.class).hasMessage("500 root");
    assertThat(failure).hasNoSuppressedExceptions();
  }

  @Test
  void listedCauseOfAnUnlistedExceptionIsFoundInTheChain() {
    assertThat(send(new CompletionException(new Rejected("", null))))
        .hasRootCauseExactlyInstanceOf(Rejected.class);
  }

  static Stream<Throwable> unsendable() {
    return Stream.of(
        new Rejected(new NotAllowed(), null),
        new Rejected(new byte[70_000], null),
        new WithJdkFields(),
        new NeedsTransientField());
  }

  @ParameterizedTest
  @MethodSource("unsendable")
  void exceptionThatCannotBeCopiedArrivesAsText(Throwable thrown) {
    assertThat(send(thrown))
        .hasNoSuppressedExceptions()
        .cause()
        .isNotInstanceOf(thrown.getClass())
        .hasToString(thrown.toString());
  }

  @Test
  void nothingIsSentForAClassThatIsNotListed() {
    assertThat(new ExceptionCodec(VALUES, List.of("shop.*")).encode(new Rejected("", null)))
        .isNull();
    assertThat(new ExceptionCodec(VALUES, List.of("java.*")).encode(new IOException())).isNull();
  }

  @Test
  void submitterLoadsNoClassOfAnExceptionThatItHasNotListed() {
    var loaded = new ArrayList<String>();
    ClassLoader watching =
        new ClassLoader(getClass().getClassLoader()) {
          @Override
          protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            loaded.add(name);
            return super.loadClass(name, resolve);
          }
        };
    var submitter =
        new ExceptionCodec(UserObjectCodec.create(SETTINGS, watching), List.of("shop.*"));
    var thrown = new Rejected(new Article(1), null);

    RuntimeFailure failure = submitter.decode(undecoded(thrown, encode(thrown)));

    assertThat(failure.getCause()).isNotInstanceOf(Rejected.class).hasToString(thrown.toString());
    assertThat(loaded).isEmpty();
  }

  @Test
  void damagedBytesNeverLoseTheFailure() throws InterruptedException {
    var thrown = new Rejected(new Article(1), new ShopException("root", 500, null));
    var codec = new ExceptionCodec(VALUES, ALL);
    Stream<byte[]> corpus = Stream.of(requireNonNull(encode(thrown)).bytes());

    Fuzz.of(
            "exceptions",
            corpus,
            RuntimeFailure.Invalid.class,
            bytes -> {
              var failure =
                  ExceptionCodec.undecoded(new NodeId("a"), "T", "m", "T: m", new Payload(bytes));
              assertThat(codec.decode(failure)).hasNoSuppressedExceptions().cause().isNotNull();
            })
        .repeatably(2_000);
  }
}
