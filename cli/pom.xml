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
  <artifactId>cli</artifactId>
  <name>Cusinart Command</name>
  <description>The cusinart command.</description>

  <properties>
    <pekko.modules.version>${pekko.command.version}</pekko.modules.version>
    <integration.tests.required>true</integration.tests.required>
    <test.forks>2</test.forks>
    <skipTests>${skip.commands.tests}</skipTests>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>process-tools</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>runtime-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>child-jvms</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>ddata-state</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>chat-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>kvs-sample</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>commit-log</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>dataflow</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>file-store</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>dashboard</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>healing</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cusinart</groupId>
      <artifactId>samples</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.profiler</groupId>
      <artifactId>jfr-converter</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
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
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <version>2.6.260</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>cusinart-cli</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!--
              Records the last commit that changed the product, or none without git. Other commits
              leave the jar untouched, and with it the AOT caches and the release on other hosts.
            -->
            <id>commit</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="git.root" location="${project.basedir}/.."/>
                <property name="git.ceiling" location="${git.root}/.."/>
                <property name="git.paths" value="*pom.xml */src/main/* dist/files :!benchmarks :!examples"/>
                <exec executable="git" dir="${git.root}" outputproperty="git.commit"
                      errorproperty="git.error" failifexecutionfails="false">
                  <env key="GIT_CEILING_DIRECTORIES" file="${git.ceiling}"/>
                  <arg line="rev-list -1 --abbrev-commit --abbrev=8 HEAD -- ${git.paths}"/>
                </exec>
                <exec executable="git" dir="${git.root}" outputproperty="git.changes"
                      errorproperty="git.error" failifexecutionfails="false">
                  <env key="GIT_CEILING_DIRECTORIES" file="${git.ceiling}"/>
                  <arg line="--no-optional-locks status --porcelain -- ${git.paths}"/>
                </exec>
                <property name="git.commit" value=""/>
                <property name="git.changes" value=""/>
                <condition property="git.build" value="${git.commit}" else="${git.commit}.dirty">
                  <or>
                    <equals arg1="${git.commit}" arg2=""/>
                    <equals arg1="${git.changes}" arg2=""/>
                  </or>
                </condition>
                <echo file="${project.build.directory}/commit.properties" message="commit=${git.build}"/>
                <property name="git.resources" location="${project.build.outputDirectory}/META-INF/cusinart"/>
                <copy todir="${git.resources}" overwrite="true">
                  <fileset dir="${project.build.directory}" includes="commit.properties">
                    <different targetdir="${git.resources}"/>
                  </fileset>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>jars-of-the-launcher</id>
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
