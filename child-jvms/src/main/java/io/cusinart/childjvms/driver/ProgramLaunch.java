package io.cusinart.childjvms.driver;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.code.CodeFile;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The parts of a program that a worker needs to start it. Immutable.
 *
 * @param classPath the jars, beginning with the program's own
 * @param files the files of its working directory, named by their relative paths
 * @param variables the values of {@code --env}
 * @param properties the values of {@code -D}
 * @param locale the system properties for the submitter's language, time zone and encodings
 * @param taskOutput true if the program prints the output of its tasks
 */
public record ProgramLaunch(
    String mainClass,
    List<CodeFile> classPath,
    List<CodeFile> files,
    List<String> arguments,
    Map<String, String> variables,
    Map<String, String> properties,
    Map<String, String> locale,
    boolean taskOutput) {

  /** The maximum number of jars and files together. */
  public static final int MAX_FILES = 2_000;

  /** Copies the collections, and checks that the files stay within the working directory. */
  public ProgramLaunch {
    requireNonNull(mainClass, "mainClass");
    classPath = List.copyOf(classPath);
    files = List.copyOf(files);
    arguments = List.copyOf(arguments);
    variables = Map.copyOf(variables);
    properties = Map.copyOf(properties);
    locale = Map.copyOf(locale);
    if (classPath.isEmpty() || classPath.size() + files.size() > MAX_FILES) {
      throw new IllegalArgumentException(
          "a program must have 1 to %s jars and files but has %s; pack them into an archive"
              .formatted(MAX_FILES, classPath.size() + files.size()));
    }
    for (CodeFile file : files) {
      if (Stream.of(file.name().split("/", -1)).anyMatch(part -> part.matches("\\.{0,2}"))) {
        throw new IllegalArgumentException(
            "the path of a file must be relative and without . or .. but is [%s]"
                .formatted(file.name()));
      }
    }
  }

  /** Returns a launch that needs the same space, and has no value that could be a secret. */
  ProgramLaunch withoutValues() {
    return new ProgramLaunch(
        mainClass, classPath, files, List.of(), Map.of(), Map.of(), locale, taskOutput);
  }

  /** Returns the jars and the files. */
  List<CodeFile> contents() {
    return Stream.concat(classPath.stream(), files.stream()).toList();
  }
}
