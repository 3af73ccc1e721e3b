<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.cusinart</groupId>
    <artifactId>cusinart</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>benchmarks-peers</artifactId>
  <packaging>pom</packaging>
  <name>Cusinart Benchmark Peers</name>
  <description>The systems that ours is measured beside, each with a class path of its own.</description>

  <modules>
    <module>hazelcast</module>
    <module>coherence</module>
    <module>infinispan</module>
    <module>ignite</module>
    <module>pekko</module>
    <module>ratis</module>
    <module>kafka</module>
    <module>spark</module>
    <module>duckdb</module>
  </modules>

  <properties>
    <hazelcast.version>5.7.0</hazelcast.version>
    <coherence.version>25.03.2</coherence.version>
    <infinispan.version>16.0.13</infinispan.version>
    <!-- The newest that the registry has; only the compiler reads it. -->
    <infinispan.annotations.version>16.0.5</infinispan.annotations.version>
    <smallrye.version>2.12.0</smallrye.version>
    <jboss.logging.version>3.6.1.Final</jboss.logging.version>
    <ignite.version>2.18.0</ignite.version>
    <ratis.version>3.3.0</ratis.version>
    <kafka.version>4.3.1</kafka.version>
    <spark.version>4.3.0</spark.version>
    <!-- Raw Pekko is of the version that ours stands on. -->
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>peers-common</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
  </dependencies>

  <build>
    <finalName>peer</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path-of-its-own</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
