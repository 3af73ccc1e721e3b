package io.cusinart.spring.internal;

import io.cusinart.core.records.libraries.LibraryConflicts;
import java.lang.reflect.AnnotatedElement;
import java.util.Arrays;
import java.util.stream.Stream;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.util.ClassUtils;

/** Warns of what the starter's libraries change, even if the starter is disabled. Stateless. */
final class ClassPathWarnings implements ApplicationListener<SpringApplicationEvent> {

  private static final String JSON_MAPPER =
      "spring.jpa.properties.hibernate.type.json_format_mapper";

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (event instanceof ApplicationFailedEvent) {
      LibraryConflicts.warn(); // A conflict may have broken a bean before the node could warn.
    } else if (event instanceof ApplicationStartedEvent started) {
      ApplicationContext context = started.getApplicationContext();
      if (context.getBeanNamesForType(NodeLifecycle.class, false, false).length == 0) {
        LibraryConflicts.warn();
      }
      checkCbor(context);
      checkJsonColumns(context);
    }
  }

  /**
   * Tests if the CBOR module has come with runtime-core, as the jar that is excluded with it shows.
   */
  static boolean inheritsCbor() {
    return ClassPathWarnings.class
        .getClassLoader()
        .resources("org/apache/pekko/serialization/jackson/JacksonSerializer.class")
        .anyMatch(url -> url.toString().contains("pekko-serialization-jackson"));
  }

  private static void checkCbor(ApplicationContext context) {
    if (inheritsCbor()
        && ClassUtils.isPresent("org.springframework.http.MediaType", context.getClassLoader())) {
      LoggerFactory.getLogger(ClassPathWarnings.class)
          .warn(
              "Another artifact of Cusinart has added jackson-dataformat-cbor, so Spring may write CBOR without your JSON serializers; in Maven, declare the starter first, and in Gradle, exclude that module and pekko-serialization-jackson_2.13");
    }
  }

  /** The mapper is not chosen here, because either one may have written the existing rows. */
  private static void checkJsonColumns(ApplicationContext context) {
    ClassLoader loader = context.getClassLoader();
    if (context.getEnvironment().containsProperty(JSON_MAPPER)
        || !ClassUtils.isPresent("tools.jackson.databind.json.JsonMapper", loader)
        || !ClassUtils.isPresent(
            "org.hibernate.type.format.jackson.Jackson3JsonFormatMapper", loader)) {
      return;
    }
    JpaEntities.namesIn(context).stream()
        .filter(name -> ClassUtils.isPresent(name, loader))
        .filter(name -> WithHibernate.hasJsonColumn(ClassUtils.resolveClassName(name, loader)))
        .findFirst()
        .ifPresent(name ->
            LoggerFactory.getLogger(ClassPathWarnings.class)
                .warn(
                    "Entity [{}] has a JSON column, for which Hibernate by default prefers the Jackson 2 that Cusinart needs to Jackson 3; set {} to jackson3, or to jackson if Jackson 2 has written the existing rows",
                    name,
                    JSON_MAPPER));
  }

  /** Loaded only if the application has Hibernate. */
  private static final class WithHibernate {
    static boolean hasJsonColumn(Class<?> entity) {
      return Stream.<AnnotatedElement[]>of(entity.getDeclaredFields(), entity.getDeclaredMethods())
          .flatMap(Arrays::stream)
          .map(member -> member.getAnnotation(JdbcTypeCode.class))
          .anyMatch(code ->
              code != null
                  && (code.value() == SqlTypes.JSON || code.value() == SqlTypes.JSON_ARRAY));
    }
  }
}
