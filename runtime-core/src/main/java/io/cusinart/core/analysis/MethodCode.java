package io.cusinart.core.analysis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.attribute.SourceFileAttribute;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.LocalVariable;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The instructions of a method, with indexes in place of labels. Not changed once created. */
final class MethodCode {

  /** An exception handler for the instructions from {@code start} to before {@code end}. */
  record Handler(int start, int end, int target) {}

  final Class<?> owner;
  final String name;
  final MethodTypeDesc type;

  /** The bits of {@link java.lang.reflect.Modifier}. */
  final int modifiers;

  final int maxLocals;
  final int maxStack;
  final List<Instruction> instructions = new ArrayList<>();
  final List<Handler> handlers = new ArrayList<>();

  private final String file;
  private final List<Integer> lines = new ArrayList<>();
  private final Map<Label, Integer> labels = new HashMap<>();
  private final List<LocalVariable> locals = new ArrayList<>();
  private final BitSet blockStarts = new BitSet();

  MethodCode(Class<?> owner, MethodModel method) {
    var code = (CodeAttribute) method.code().orElseThrow();
    this.owner = owner;
    this.name = method.methodName().stringValue();
    this.type = method.methodTypeSymbol();
    this.modifiers = method.flags().flagsMask();
    this.maxLocals = code.maxLocals();
    this.maxStack = code.maxStack();
    Optional<SourceFileAttribute> source =
        method.parent().orElseThrow().findAttribute(Attributes.sourceFile());
    this.file = source.isPresent() ? source.get().sourceFile().stringValue() : owner.getName();
    read(code, lastLineOf(method.parent().orElseThrow()));
  }

  /** Kotlin numbers the lines of inlined functions after those of the file (JSR 45). */
  private static int lastLineOf(ClassModel type) {
    var mapping = type.findAttribute(Attributes.sourceDebugExtension());
    if (mapping.isEmpty()) {
      return Integer.MAX_VALUE;
    }
    Matcher ownLines =
        Pattern.compile("\n1#1,(\\d{1,9}):1\n")
            .matcher(new String(mapping.get().contents(), UTF_8));
    return ownLines.find() ? Integer.parseInt(ownLines.group(1)) : Integer.MAX_VALUE;
  }

  private void read(CodeAttribute code, int lastLine) {
    int line = 0;
    for (CodeElement element : code) {
      if (element instanceof Instruction instruction) {
        instructions.add(instruction);
        lines.add(line);
      } else if (element instanceof LabelTarget target) {
        labels.put(target.label(), instructions.size());
      } else if (element instanceof LineNumber number && number.line() <= lastLine) {
        line = number.line();
      } else if (element instanceof LocalVariable local) {
        locals.add(local);
      }
    }
    for (ExceptionCatch each : code.exceptionHandlers()) {
      var handler =
          new Handler(indexOf(each.tryStart()), indexOf(each.tryEnd()), indexOf(each.handler()));
      handlers.add(handler);
      blockStarts.set(handler.start());
      blockStarts.set(handler.target());
    }
    for (Instruction each : instructions) {
      for (int target : targetsOf(each)) {
        blockStarts.set(target);
      }
    }
  }

  private int indexOf(Label label) {
    return requireNonNull(labels.get(label));
  }

  /** Returns the indexes to which an instruction may jump. */
  List<Integer> targetsOf(Instruction instruction) {
    return switch (instruction.opcode().kind()) {
      case BRANCH -> List.of(indexOf(((BranchInstruction) instruction).target()));
      case TABLE_SWITCH -> {
        var table = (TableSwitchInstruction) instruction;
        yield targetsOf(table.cases(), table.defaultTarget());
      }
      case LOOKUP_SWITCH -> {
        var lookup = (LookupSwitchInstruction) instruction;
        yield targetsOf(lookup.cases(), lookup.defaultTarget());
      }
      default -> List.of();
    };
  }

  private List<Integer> targetsOf(List<SwitchCase> cases, Label otherwise) {
    var targets = new ArrayList<>(List.of(indexOf(otherwise)));
    for (SwitchCase each : cases) {
      targets.add(indexOf(each.target()));
    }
    return targets;
  }

  /** Tests if a jump, a handler or a {@code try} begins at an index. */
  boolean startsBlock(int index) {
    return blockStarts.get(index);
  }

  Site siteOf(int index) {
    return new Site(file, lines.get(index));
  }

  /** Returns the name of the parameter in a slot; null if the compiler has not recorded it. */
  @Nullable String parameterName(int slot) {
    for (LocalVariable each : locals) {
      if (each.slot() == slot && indexOf(each.startScope()) == 0) {
        return each.name().stringValue();
      }
    }
    return null;
  }
}
