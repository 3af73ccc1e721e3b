package io.cusinart.spring.internal;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.clinic.Desk;
import com.acme.clinic.Patient;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.TaskContext;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.Map;
import org.hibernate.Hibernate;
import org.hibernate.LazyInitializationException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Sort;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.test.annotation.DirtiesContext;

/** Tasks that return what Hibernate, Spring Data and JdbcTemplate return. */
@SpringBootTest(
    classes = RepositoryValuesTest.Application.class,
    webEnvironment = SpringBootTest.WebEnvironment.NONE,
    properties = "spring.main.banner-mode=off")
@DirtiesContext
@Tag("cluster")
@Tag("slow")
@Timeout(180)
final class RepositoryValuesTest {

  /** The entity is outside the application's package. */
  @SpringBootConfiguration(proxyBeanMethods = false)
  @ImportAutoConfiguration(CusinartAutoConfiguration.class)
  static final class Application {
    @Bean
    EmbeddedDatabase database() {
      return new EmbeddedDatabaseBuilder()
          .setType(EmbeddedDatabaseType.H2)
          .generateUniqueName(true)
          .build();
    }

    @Bean
    PersistenceManagedTypes types() {
      return PersistenceManagedTypes.of(Patient.class.getName());
    }

    @Bean
    LocalContainerEntityManagerFactoryBean entities(
        EmbeddedDatabase database, PersistenceManagedTypes types) {
      var factory = new LocalContainerEntityManagerFactoryBean();
      factory.setDataSource(database);
      factory.setManagedTypes(types);
      factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      factory.setJpaPropertyMap(
          Map.of(
              "hibernate.hbm2ddl.auto",
              "create-only",
              "hibernate.enable_lazy_load_no_trans",
              true));
      return factory;
    }
  }

  private final ExecutionEngine engine;

  @Autowired
  RepositoryValuesTest(ExecutionEngine engine) {
    this.engine = engine;
  }

  @BeforeAll
  static void insertRows(@Autowired EmbeddedDatabase database) {
    new JdbcTemplate(database)
        .batchUpdate(
            "insert into Patient (id, mother_id) values (1, null), (2, 1), (3, 1)",
            "insert into Patient_allergies (Patient_id, allergies) values (2, 'nuts')");
  }

  private static Page<Patient> query(String query, TaskContext task) {
    try (var entities = task.service(EntityManagerFactory.class).createEntityManager()) {
      return new PageImpl<>(
          entities.createQuery(query, Patient.class).getResultList(),
          PageRequest.of(0, 1, Sort.by("id")),
          3);
    }
  }

  @Test
  void entityArrivesDetachedAndNamesTheAssociationsThatWereNotLoaded() {
    Page<Patient> page =
        engine.submit(RepositoryValuesTest::query, "from Patient where id = 2").join();
    Patient patient = page.getContent().getFirst();

    assertThat(page.nextPageable()).isEqualTo(PageRequest.of(1, 1, Sort.by("id")));
    assertThat(patient.allergies).containsExactly("nuts");
    assertThatThrownBy(patient.visits::size)
        .isInstanceOf(LazyInitializationException.class)
        .hasMessageContaining("Patient.visits");
    assertThat(
            engine.mapAll(
                (Patient each, TaskContext _) -> requireNonNull(each.mother).getId(),
                List.of(patient, patient)))
        .containsExactly(1L, 1L);
  }

  @Test
  void lazyReferencesShareOneProxyClassAndNeverQueryTheDatabase() {
    List<Patient> mothers =
        engine
            .mapAll(
                RepositoryValuesTest::query,
                List.of("from Patient where id = 2", "from Patient where id = 3"))
            .stream()
            .map(page -> requireNonNull(page.getContent().getFirst().mother))
            .toList();

    assertThat(mothers.getFirst().getClass()).isSameAs(mothers.getLast().getClass());
    assertThatThrownBy(() -> Hibernate.initialize(mothers.getFirst()))
        .isInstanceOf(LazyInitializationException.class);
  }

  @Test
  void bidirectionalAssociationKeepsItsCycle() {
    Patient mother =
        engine
            .submit(RepositoryValuesTest::query, "from Patient p join fetch p.children")
            .join()
            .getContent()
            .getFirst();

    assertThat(mother.children)
        .hasSize(2)
        .allSatisfy(child -> assertThat(child.mother).isSameAs(mother));
  }

  @Test
  void rowsOfJdbcTemplateStillIgnoreCase() {
    DistributedComputation<String, List<Map<String, @Nullable Object>>> select =
        (sql, task) -> new JdbcTemplate(task.service(EmbeddedDatabase.class)).queryForList(sql);

    var rows = engine.submit(select, "select id, mother_id from Patient order by id").join();

    assertThat(rows).extracting(row -> row.get("Mother_Id")).containsExactly(null, 1L, 1L);
  }

  @Test
  void beansAndOtherClassesOfSpringAreRefused() {
    DistributedComputation<Object, String> describe = (value, _) -> value.toString();

    assertThatThrownBy(() -> engine.submit(describe, new Desk()))
        .hasMessageContainingAll("Spring bean", "task.service");
    assertThatThrownBy(() -> engine.submit(describe, new JdbcTemplate()))
        .hasMessageContaining("not a class of the application");
  }
}
