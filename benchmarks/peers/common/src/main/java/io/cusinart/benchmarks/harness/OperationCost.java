package io.cusinart.benchmarks.harness;

import java.util.HashMap;
import java.util.Map;

/**
 * The mean cost of one operation, in all threads of a client and a worker. Immutable.
 *
 * @param byMethod the executed bytecodes of each method, without those of its callees
 */
public record OperationCost(String operation, double allocatedBytes, Map<String, Double> byMethod) {

  /** Makes a defensive copy of the map. */
  public OperationCost {
    byMethod = Map.copyOf(byMethod);
  }

  /** Returns the executed bytecodes of all methods. */
  public double bytecodes() {
    return byMethod.values().stream().mapToDouble(Double::doubleValue).sum();
  }

  /** Parses a line of a driver's results. */
  public static OperationCost parse(String line) {
    String[] fields = line.split("\t", -1);
    var byMethod = new HashMap<String, Double>();
    for (int i = 2; i < fields.length; i += 2) {
      byMethod.put(fields[i], Double.valueOf(fields[i + 1]));
    }
    return new OperationCost(fields[0], Double.parseDouble(fields[1]), byMethod);
  }

  String toLine() {
    var line = new StringBuilder(operation + "\t" + allocatedBytes);
    byMethod.forEach(
        (method, count) -> line.append('\t').append(method).append('\t').append(count));
    return line.toString();
  }
}
