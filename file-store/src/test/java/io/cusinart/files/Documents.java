package io.cusinart.files;

import io.cusinart.api.actors.Checkpointed;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.SortedSet;
import java.util.TreeSet;

/** The object of a named actor with checkpoints. Not thread-safe. */
final class Documents implements Checkpointed {
  final SortedSet<Integer> numbers = new TreeSet<>();

  @Override
  public void save(DataOutput out) throws IOException {
    out.writeInt(numbers.size());
    for (int number : numbers) {
      out.writeInt(number);
    }
  }

  @Override
  public void load(DataInput in) throws IOException {
    for (int left = in.readInt(); left > 0; left--) {
      numbers.add(in.readInt());
    }
  }
}
