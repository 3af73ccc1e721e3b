package io.cusinart.benchmarks.measure;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/**
 * The results of a run, by row, column and round. Not thread-safe.
 *
 * @param <R> the rows
 * @param <S> the columns
 */
public final class Results<R extends Enum<R>, S extends Enum<S>> {

  private final Map<R, Map<S, List<Cell>>> cells = new HashMap<>();
  private final List<String> notes = new ArrayList<>();

  /** Adds the figure of one more round. */
  public void put(R row, S subject, double value) {
    put(row, subject, new Cell.Figure(value));
  }

  /** Adds the result of one more round. */
  public void put(R row, S subject, Cell cell) {
    cells
        .computeIfAbsent(row, _ -> new HashMap<>())
        .computeIfAbsent(subject, _ -> new ArrayList<>())
        .add(cell);
  }

  /** Adds a note about an unexpected event. */
  public void note(String line) {
    notes.add(line);
  }

  /** Returns the notes, in order. */
  public List<String> notes() {
    return List.copyOf(notes);
  }

  /** Returns the figures of all rounds that have one, in order. */
  public List<Double> figures(R row, S subject) {
    return cells(row, subject)
        .flatMap(cell -> cell instanceof Cell.Figure(double value) ? Stream.of(value) : Stream.of())
        .toList();
  }

  /** Returns the median of all rounds; empty if none has a figure. */
  public OptionalDouble median(R row, S subject) {
    return Medians.of(figures(row, subject));
  }

  /** Returns the quotient of two columns in each round in which both have a positive figure. */
  public List<Double> ratios(R row, S dividend, S divisor) {
    List<Cell> above = cells(row, dividend).toList();
    List<Cell> below = cells(row, divisor).toList();
    var ratios = new ArrayList<Double>();
    for (int round = 0; round < Math.min(above.size(), below.size()); round++) {
      if (above.get(round) instanceof Cell.Figure(double a)
          && below.get(round) instanceof Cell.Figure(double b)
          && a > 0
          && b > 0) {
        ratios.add(a / b);
      }
    }
    return ratios;
  }

  /** Returns the first missing figure, if there is one. */
  public Optional<Cell.Missing> missing(R row, S subject) {
    return cells(row, subject)
        .flatMap(cell -> cell instanceof Cell.Missing missing ? Stream.of(missing) : Stream.of())
        .findFirst();
  }

  private Stream<Cell> cells(R row, S subject) {
    return cells.getOrDefault(row, Map.of()).getOrDefault(subject, List.of()).stream();
  }
}
