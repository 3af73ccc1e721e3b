package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.nio.file.Path;
import java.util.function.Predicate;

/** The compiled classes that architecture rules check, and building blocks for such rules. */
final class Code {

  private static final Path MODULE = Path.of("").toAbsolutePath();

  /** The main classes of the API and of the module whose tests run in the working directory. */
  static final JavaClasses MAIN =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .withImportOption(location -> !location.contains(ownClasses()))
          .withImportOption(Code::isOfModuleOrApi)
          .importPackages("io.cusinart");

  private Code() {}

  /** Each other module has its own rules, and importing its classes would take seconds. */
  private static boolean isOfModuleOrApi(Location location) {
    return location.contains("/io/cusinart/api/")
        || (!location.isArchive() && Path.of(location.asURI()).startsWith(MODULE));
  }

  /** Returns the location of this module's test classes, which depends on the build tool. */
  private static String ownClasses() {
    return Code.class.getProtectionDomain().getCodeSource().getLocation().getPath();
  }

  /** Asserts that the first of these classes violates the rule. */
  static void assertFires(ArchRule rule, Class<?>... offenderAndWhatItUses) {
    var result = rule.evaluate(new ClassFileImporter().importClasses(offenderAndWhatItUses));

    assertThat(result.getFailureReport().getDetails())
        .as(rule.getDescription())
        .anyMatch(detail -> detail.contains(offenderAndWhatItUses[0].getName()));
  }

  static ArchCondition<JavaClass> condition(String text, Predicate<JavaClass> holds) {
    return new ArchCondition<>(text) {
      @Override
      public void check(JavaClass item, ConditionEvents events) {
        events.add(
            new SimpleConditionEvent(item, holds.test(item), item.getName() + " does not " + text));
      }
    };
  }
}
