package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Replaced;
import com.acme.Replaced.Money;
import com.acme.Replaced.Range;
import com.acme.Replaced.Ranges;
import java.io.Serializable;
import java.time.Month;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.Test;

/** Tests values that are sent as another class, which their declared type may not hold. */
final class DeclaredTypesTest {
  private final UserObjectCodec trees = Codecs.allowing();
  private final UserObjectCodec graphs = trees.forLoader(getClass().getClassLoader());

  record Totals(EnumMap<Month, Integer> byMonth) {}

  record Resolving(Object content) implements Serializable {
    private Object readResolve() {
      return new Resolving("resolved");
    }
  }

  record Index(ConcurrentMap<Integer, Integer> entries) {}

  @SuppressWarnings("unchecked") // A copy has the declared type of its original.
  private <T> T copy(T value) {
    return (T) requireNonNull(graphs.decode(graphs.encode(value)));
  }

  @Test
  void anObjectIsCopiedWhereItsReplacementDoesNotFit() {
    var range = new Range(2);

    assertThat(copy(new Replaced.Plain()).range).containsExactly(0, 1);
    assertThat(copy(new Replaced.Serial()).range).containsExactly(0, 1);
    assertThat(copy(Replaced.sizeOf(range)).getAsInt()).isEqualTo(2);
    assertThat(copy(new Ranges(range, range))).isEqualTo(new Ranges(range, range));
    Range[] twice = copy(new Range[] {range, range});
    assertThat(twice[0]).isEqualTo(range).isSameAs(twice[1]);
  }

  @Test
  void aReplacementThatFitsIsSentOnce() {
    var range = new Range(2);

    Object[] twice = copy(new Object[] {range, range});

    assertThat(twice[0]).isInstanceOf(ArrayList.class).isEqualTo(range).isSameAs(twice[1]);
  }

  @Test
  void theSenderRefusesAnObjectThatItsFieldsDoNotRestore() {
    assertThatThrownBy(() -> graphs.encode(new Ranges(1, new Replaced.Shifted(5, 2))))
        .hasMessageContaining("Ranges.exact: writeReplace of class com.acme.Replaced$Shifted")
        .hasMessageContaining("register a ValueSerializer");
  }

  @Test
  void aRecordMayBeASerializationProxy() {
    assertThat(copy(new Money(5)).cents).isEqualTo(5);
    assertThat(copy(new Money[] {new Money(5)})[0].cents).isEqualTo(5);
  }

  @Test
  void otherRecordsArriveInAGraphAsInATree() {
    assertThat(copy(new Resolving(new Range(2)))).isEqualTo(new Resolving(new Range(2)));
  }

  @Test
  void aDeclaredEmptyEnumMapNeedsAGraph() {
    var totals = new Totals(new EnumMap<>(Month.class));

    assertThat(copy(totals)).isEqualTo(totals);
    assertThatThrownBy(() -> trees.encode(totals))
        .hasMessageContaining("Totals.byMonth: is an empty EnumMap");
  }

  @Test
  void theSenderRefusesAViewWhoseSubstituteDoesNotFit() {
    var index = new Index(new ConcurrentSkipListMap<>(Map.of(1, 1)).headMap(2));

    assertThatThrownBy(() -> graphs.encode(index))
        .hasMessageContaining("Index.entries: is a view that would arrive as a TreeMap");
  }
}
