package io.cusinart.cli.api;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes a type as lines that a compatible later version still has. A line that begins with
 * {@link #OBLIGATION} is one that programs must know completely, so a later version must not add
 * any either: an abstract method, a permitted subtype, or an enum constant.
 */
final class Signatures {

  static final String OBLIGATION = "! ";

  private Signatures() {}

  /** Returns a type and the types in it that programs can name. */
  static Stream<Class<?>> withNested(Class<?> type) {
    return Stream.concat(
        Stream.of(type),
        Stream.of(type.getDeclaredClasses())
            .filter(each -> isVisible(each.getModifiers()))
            .flatMap(Signatures::withNested));
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private static boolean isOurs(Class<?> type) {
    return type.getName().startsWith("io.cusinart.");
  }

  private static boolean isExtensible(Class<?> type) {
    return !Modifier.isFinal(type.getModifiers()) && !type.isSealed() && !type.isEnum();
  }

  private static Stream<Class<?>> supertypesOf(Class<?> type) {
    return Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
        .flatMap(each -> Stream.concat(Stream.<Class<?>>of(each), supertypesOf(each)));
  }

  /** Returns the members that programs can use, including those inherited from our own types. */
  private static Stream<Member> membersOf(Class<?> type) {
    return Stream.<Member[]>of(
            type.getDeclaredConstructors(),
            type.getDeclaredFields(),
            type.getDeclaredMethods(),
            type.getMethods())
        .flatMap(Stream::of)
        .filter(each -> isVisible(each.getModifiers()) && !each.isSynthetic())
        .filter(each -> isOurs(each.getDeclaringClass()))
        .filter(each -> !each.getName().matches("equals|hashCode|toString"));
  }

  /** Returns the lines of a type. */
  static SortedSet<String> of(Class<?> type) {
    var lines = new TreeSet<String>();
    lines.add(type.isInterface() ? "interface" : "class");
    if (isExtensible(type)) {
      lines.add("extensible");
    }
    supertypesOf(type)
        .filter(each -> isVisible(each.getModifiers()) && each != Object.class)
        .forEach(each -> lines.add("is " + each.getName()));
    if (type.isSealed()) {
      Stream.of(type.getPermittedSubclasses())
          .forEach(each -> lines.add(OBLIGATION + "permits " + each.getName()));
    }
    membersOf(type).forEach(each -> addMember(type, each, lines));
    return lines.stream()
        .map(line -> line.replace("java.lang.", "").replace("io.cusinart.", ""))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static void addMember(Class<?> type, Member member, Set<String> lines) {
    String access =
        Modifier.toString(member.getModifiers() & (Modifier.PROTECTED | Modifier.STATIC));
    String text =
        switch (member) {
          case Field field -> field.getName() + ": " + field.getGenericType().getTypeName();
          case Method method ->
              method.getName()
                  + parametersOf(method)
                  + ": "
                  + method.getGenericReturnType().getTypeName();
          default -> "new" + parametersOf((Constructor<?>) member);
        };
    lines.add((access + " " + text).strip());
    if ((Modifier.isAbstract(member.getModifiers()) && isExtensible(type))
        || (member instanceof Field field && field.isEnumConstant())) {
      lines.add(OBLIGATION + text);
    }
  }

  private static String parametersOf(Executable code) {
    String checked =
        Stream.of(code.getExceptionTypes())
            .filter(each -> !RuntimeException.class.isAssignableFrom(each))
            .map(each -> " throws " + each.getName())
            .collect(Collectors.joining());
    return Stream.of(code.getGenericParameterTypes())
            .map(Type::getTypeName)
            .collect(Collectors.joining(", ", "(", code.isVarArgs() ? "...)" : ")"))
        + checked;
  }

  /** Returns our own top-level types that appear in the signatures of a type. */
  static Stream<Class<?>> usedBy(Class<?> type) {
    return Stream.<Type>concat(supertypesOf(type), membersOf(type).flatMap(Signatures::typesOf))
        .flatMap(Signatures::classesIn)
        .filter(each -> isOurs(each) && isVisible(each.getModifiers()))
        .map(Class::getNestHost);
  }

  private static Stream<Type> typesOf(Member member) {
    return switch (member) {
      case Field field -> Stream.of(field.getGenericType());
      case Method method ->
          Stream.concat(
              Stream.of(method.getGenericReturnType()),
              Stream.of(method.getGenericParameterTypes()));
      default -> Stream.of(((Constructor<?>) member).getGenericParameterTypes());
    };
  }

  private static Stream<Class<?>> classesIn(Type type) {
    return switch (type) {
      case Class<?> plain -> plain.isArray() ? classesIn(plain.componentType()) : Stream.of(plain);
      case GenericArrayType array -> classesIn(array.getGenericComponentType());
      case ParameterizedType generic ->
          Stream.concat(
                  Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()))
              .flatMap(Signatures::classesIn);
      case WildcardType wildcard ->
          Stream.concat(Stream.of(wildcard.getUpperBounds()), Stream.of(wildcard.getLowerBounds()))
              .flatMap(Signatures::classesIn);
      default -> Stream.empty();
    };
  }

  /**
   * Returns the differences that can break a program which was written against the recorded type.
   */
  static List<String> incompatibilities(Set<String> recorded, Set<String> current) {
    return Stream.concat(
            recorded.stream()
                .filter(line -> !line.startsWith(OBLIGATION) && !current.contains(line))
                .map(line -> "removed or changed: " + line),
            current.stream()
                .filter(line -> line.startsWith(OBLIGATION) && !recorded.contains(line))
                .map(line -> "added: " + line))
        .toList();
  }
}
