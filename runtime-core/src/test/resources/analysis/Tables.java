package shop;

import io.cusinart.api.*;
import java.util.*;

/** Each public method returns a job with one table, which is shared if its name says so. */
public class Tables {
  interface Job extends DistributedComputation<Integer, Object> {}

  static class Product { double price; int views; double price() { return price; } int view() { return views++; } }
  static class Offer extends Product { @Override double price() { return price--; } }

  static Map<Integer, String> names() { return new HashMap<>(Map.of(1, "a")); }
  static Map<Integer, float[]> vectors() { return Map.of(1, new float[2]); }
  static float sum(float[] vector) { float sum = 0; for (float each : vector) sum += each; return sum; }

  public static Job sharedMap() { var names = names(); return (n, _) -> names.containsKey(n) ? names.get(n) : names.size(); }
  public static Job sharedArray() { int[] weights = new int[2]; return (n, _) -> weights[n] + Arrays.stream(weights).sum(); }
  public static Job sharedVectors() { var vectors = vectors(); return (n, _) -> sum(vectors.get(n)); }
  public static Job sharedBeans() { var products = List.of(new Product()); return (n, _) -> products.get(n).price(); }
  public static Job sharedEntries() {
    var names = names();
    return (n, _) -> { int length = 0; for (var each : names.entrySet()) length += each.getValue().length(); return length; };
  }
  public static Job sharedBesideABuffer() { var names = names(); var text = new StringBuilder(); return (n, _) -> text.append(names.get(n)).toString(); }
  static class Model { float[] weights = new float[2]; float predict(int n) { return weights[n]; } }
  public static Job sharedInAModel() { var model = new Model(); return (n, _) -> model.predict(n); }

  public static Job written() { var names = names(); return (n, _) -> names.put(n, "b") + names.size(); }
  public static Job passedOn() { var names = names(); return (n, _) -> Optional.of(names).map(Map::size); }
  public static Job locked() { var names = names(); return (n, _) -> { synchronized (names) { return names.get(n); } }; }
  public static Job changedByAView() { var names = names(); return (n, _) -> names.keySet().remove(n); }
  public static Job changedByAnIterator() { var names = names(); return (n, _) -> { var all = names.values().iterator(); all.next(); all.remove(); return n; }; }
  public static Job changedByAnEntry() { var names = names(); return (n, _) -> { names.entrySet().forEach(each -> each.setValue("b")); return n; }; }
  public static Job changedElement() { var vectors = vectors(); return (n, _) -> vectors.get(n)[0]++; }
  public static Job elementsPassedOn() { var vectors = vectors(); return (n, _) -> { vectors.forEach((_, each) -> each[0] = n); return n; }; }
  public static Job changedBean() { var products = List.of(new Product()); return (n, _) -> products.get(n).view(); }
  public static Job beanOfASubclass() { List<Product> products = List.of(new Offer()); return (n, _) -> products.get(n).price(); }
  public static Job changedThroughAnAlias() {
    var vectors = vectors();
    float[] first = vectors.get(1);
    return (n, _) -> { first[0] = n; return sum(vectors.get(1)); };
  }
}
