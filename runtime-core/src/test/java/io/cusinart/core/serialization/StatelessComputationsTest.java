package io.cusinart.core.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.core.protocol.Orders;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class StatelessComputationsTest {

  private final StatelessComputations computations = new StatelessComputations(Orders.CODEC);

  /** A computation with a field. */
  record Add(int number) implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext context) {
      return input + number;
    }
  }

  /** A superclass with a field. */
  abstract static class Base implements DistributedComputation<Integer, Integer> {
    private static final long serialVersionUID = 1L;
    int number;
  }

  static final class Derived extends Base {
    private static final long serialVersionUID = 1L;

    @Override
    public Integer execute(Integer input, TaskContext context) {
      return input + number;
    }
  }

  @Test
  void computationWithoutFieldsIsEncodedAndDecodedOnce() {
    Payload first = computations.encode(new Orders.Size());

    assertThat(computations.encode(new Orders.Size())).isSameAs(first);
    assertThat(computations.decode(first)).isSameAs(computations.decode(first));
  }

  private WeakReference<byte[]> decodeFromALargeMessage() {
    byte[] computation = computations.encode(new Orders.Size()).bytes();
    byte[] message = Arrays.copyOf(computation, 1_024 * 1_024);
    assertThat(computations.decode(new Payload(message, 0, computation.length))).isNotNull();
    return new WeakReference<>(message);
  }

  /**
   * Fails if the cache keeps the payload as it arrived, which retains a megabyte per computation.
   */
  @Test
  void cachedComputationDoesNotRetainItsMessage() {
    WeakReference<byte[]> message = decodeFromALargeMessage();

    await("the message to be forgotten")
        .until(() -> {
          System.gc();
          return message.get() == null;
        });
  }

  /** Fails if the cache identifies computations by their class alone: 5 is then decoded as 4. */
  @Test
  void computationWithFieldsIsEncodedAndDecodedEachTime() {
    Payload four = computations.encode(new Add(4));
    Payload five = computations.encode(new Add(5));

    assertThat(computations.decode(four)).isEqualTo(new Add(4));
    assertThat(computations.decode(five)).isEqualTo(new Add(5));
    assertThat(computations.decode(four)).isNotSameAs(computations.decode(four));
  }

  /** Fails if only the fields declared in the class itself are considered. */
  @Test
  void computationWithFieldsInASuperclassIsNotCached() {
    var one = new Derived();
    one.number = 1;
    var two = new Derived();
    two.number = 2;

    assertThat(computations.encode(one)).isNotEqualTo(computations.encode(two));
  }

  @Test
  void onlyLambdasWithoutCapturedValuesAreCached() {
    DistributedComputation<Integer, Integer> plain = (input, context) -> input + 1;
    int captured = Integer.parseInt("7");
    DistributedComputation<Integer, Integer> capturing = (input, context) -> input + captured;

    assertThat(computations.encode(plain)).isSameAs(computations.encode(plain));
    assertThat(computations.encode(capturing)).isNotSameAs(computations.encode(capturing));
  }

  /** Calls another body, like the tasks of an executor service. */
  record Calls(Object body)
      implements DistributedComputation<String, Object>, DelegatingComputation {
    @Override
    public Object execute(String none, TaskContext context) {
      return body;
    }
  }

  record Words(String text) implements Callable<Stream<String>> {
    @Override
    public Stream<String> call() {
      return text.lines();
    }
  }

  record Length(String text) implements Callable<Integer> {
    @Override
    public Integer call() {
      return text.length();
    }
  }

  /** Fails if only the first body passed to a delegating computation is checked, or none. */
  @Test
  void declaredResultTypeIsCheckedForDelegatingComputations() {
    assertThat(computations.encode(new Calls(new Length("a"))).size()).isPositive();

    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> computations.encode(new Calls(new Words("a"))))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("Words is not serializable: class java.util.stream.Stream");
    }
  }
}
