package io.cusinart.benchmarks.measure;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;

/** Lets systems take turns, so that all meet the same changes in the machine's speed. Stateless. */
public final class TurnSchedule {

  private TurnSchedule() {}

  /** A system that works only during its turns. */
  public interface Participant {

    /** Returns the stage of its next turn, or empty if it has ended. */
    OptionalInt stage();

    /** Runs one turn. Blocks. */
    void takeTurn();
  }

  /**
   * Gives one turn to each participant at the lowest stage, until all have ended. The order is
   * random, because a system's compilers and collectors may disturb the turn after its own. Blocks.
   */
  public static void run(List<? extends Participant> participants, long seed) {
    var random = new Random(seed);
    for (var due = due(participants); !due.isEmpty(); due = due(participants)) {
      Collections.shuffle(due, random);
      due.forEach(Participant::takeTurn);
    }
  }

  private static List<Participant> due(List<? extends Participant> participants) {
    OptionalInt lowest = participants.stream().flatMapToInt(each -> each.stage().stream()).min();
    var due = new ArrayList<Participant>(participants);
    due.removeIf(each -> lowest.isEmpty() || !each.stage().equals(lowest));
    return due;
  }
}
