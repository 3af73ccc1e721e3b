package io.cusinart.benchmarks.harness;

import io.cusinart.benchmarks.harness.DataflowData.Customer;
import io.cusinart.benchmarks.harness.DataflowData.Digest;
import io.cusinart.benchmarks.harness.DataflowData.Sale;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** The workloads as plain loops on one thread, which also give the expected answers. Stateless. */
public final class PlainDataflow implements DataflowPeer {

  private PlainDataflow() {}

  /** Takes the arguments of {@link DataflowDriver#run}. */
  public static void main(String[] args) {
    DataflowDriver.run(args, _ -> new PlainDataflow());
  }

  @Override
  public CachedPoints cachePoints(DataflowData data) {
    List<List<double[]>> points =
        data.indexes().stream().map(i -> data.points(i).toList()).toList();
    return new CachedPoints() {
      @Override
      public List<DataflowData.Assignment> assign(double[][] centres) {
        return points.stream().map(each -> DataflowData.assign(each.iterator(), centres)).toList();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public Digest totals(DataflowData data) {
    return data.indexes().stream()
        .flatMap(data::sales)
        .map(Sale::parse)
        .collect(Collectors.toMap(Sale::customer, Sale::cents, Long::sum))
        .entrySet()
        .stream()
        .map(each -> Digest.of(each.getKey(), each.getValue()))
        .reduce(Digest.EMPTY, Digest::plus);
  }

  @Override
  public Digest join(DataflowData data) {
    Map<Long, String> names =
        data.indexes().stream()
            .flatMap(data::customers)
            .collect(Collectors.toMap(Customer::id, Customer::name));
    return data.indexes().stream()
        .flatMap(data::orders)
        .map(order -> Digest.of(Objects.requireNonNull(names.get(order.customer())), order.cents()))
        .reduce(Digest.EMPTY, Digest::plus);
  }

  /** Needs no sums, since the checksum is linear: it counts the keys, and adds up all rows. */
  @Override
  public Digest sumReadings(DataflowData data) {
    var sensors = new BitSet();
    long checksum =
        data.indexes().stream()
            .flatMap(data::readings)
            .mapToLong(each -> {
              String name = each.sensor();
              sensors.set(Integer.parseInt(name, name.length() - 10, name.length(), 10));
              return Digest.of(name, each.values()).checksum();
            })
            .sum();
    return new Digest(sensors.cardinality(), checksum);
  }

  @Override
  public void close() {}
}
