<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.cusinart</groupId>
    <artifactId>benchmarks-peers</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>peer-infinispan</artifactId>
  <name>Cusinart Benchmark Peers: Infinispan</name>
  <description>Infinispan, to be measured beside.</description>

  <!-- What Maven would choose of those that differ: the nearest. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.smallrye.common</groupId>
        <artifactId>smallrye-common-constraint</artifactId>
        <version>${smallrye.version}</version>
      </dependency>
      <dependency>
        <groupId>io.smallrye.common</groupId>
        <artifactId>smallrye-common-cpu</artifactId>
        <version>${smallrye.version}</version>
      </dependency>
      <dependency>
        <groupId>io.smallrye.common</groupId>
        <artifactId>smallrye-common-function</artifactId>
        <version>${smallrye.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jboss.logging</groupId>
        <artifactId>jboss-logging</artifactId>
        <version>${jboss.logging.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.infinispan</groupId>
      <artifactId>infinispan-core</artifactId>
      <version>${infinispan.version}</version>
    </dependency>
    <dependency>
      <groupId>org.infinispan</groupId>
      <artifactId>infinispan-clustered-counter</artifactId>
      <version>${infinispan.version}</version>
    </dependency>
    <dependency>
      <!-- Constants of annotations that the compiler looks at; nobody reads them at run time. -->
      <groupId>org.infinispan</groupId>
      <artifactId>infinispan-component-annotations</artifactId>
      <version>${infinispan.annotations.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>
