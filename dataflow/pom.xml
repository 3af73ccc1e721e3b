<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.cusinart</groupId>
    <artifactId>cusinart</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>dataflow</artifactId>
  <name>Cusinart Dataflow</name>
  <description>Partitioned collections whose elements stay on the workers.</description>

  <properties>
    <module.name>io.cusinart.dataflow</module.name>
    <test.forks>2</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>runtime-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>runtime-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>runtime-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>arrows</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>dataflow sees the API only, its tests the kernel and the testkit too.</message>
                  <excludes>
                    <exclude>io.cusinart:*</exclude>
                  </excludes>
                  <includes>
                    <include>io.cusinart:runtime-api</include>
                    <include>io.cusinart:runtime-core:*:*:test</include>
                    <include>io.cusinart:runtime-testkit:*:*:test</include>
                    <include>io.cusinart:process-tools:*:*:test</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
