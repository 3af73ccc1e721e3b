package app;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import jakarta.persistence.EntityManager;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** A Spring Boot application that embeds a node beside Hibernate. It runs until it is stopped. */
@SpringBootApplication
public class SpringApp {

  /** Returns the node, which Spring closes after the beans that use it. */
  @Bean
  Cusinart node() {
    var settings = NodeSettings.defaults().withName("spring").withHttpPort(0);
    var cluster = settings.kernel().cluster().withLeaveOnExit(false);
    return Cusinart.start(settings.withKernel(settings.kernel().withCluster(cluster)));
  }

  @Bean
  ExecutionEngine engine(Cusinart node) {
    return node.engine();
  }

  @Bean
  CommandLineRunner squareANumberOfTheDatabase(ExecutionEngine engine, EntityManager database) {
    DistributedComputation<Integer, Integer> square = (n, task) -> n * n;
    return args -> {
      int number = database.createQuery("select 3 + 4", Integer.class).getSingleResult();
      System.out.println("square: " + engine.submit(square, number).join());
    };
  }

  public static void main(String[] args) {
    SpringApplication.run(SpringApp.class, args);
  }
}
