<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- As the parent, the BOM is installed with every module and inherits no test library. -->
  <parent>
    <groupId>io.cusinart</groupId>
    <artifactId>cusinart-bom</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>bom/pom.xml</relativePath>
  </parent>
  <artifactId>cusinart</artifactId>
  <packaging>pom</packaging>
  <name>Cusinart</name>
  <description>A runtime that lets a Java program treat a cluster as one machine.</description>

  <modules>
    <module>bom</module>
    <module>runtime-api</module>
    <module>runtime-core</module>
    <module>process-tools</module>
    <module>runtime-testkit</module>
    <module>ddata-state</module>
    <module>chat-server</module>
    <module>sharding</module>
    <module>healing</module>
    <module>dataflow</module>
    <module>kvs-sample</module>
    <module>http</module>
    <module>commit-log</module>
    <module>file-store</module>
    <module>dashboard</module>
    <module>spring-boot-starter</module>
    <module>samples</module>
    <module>cli</module>
    <module>dist</module>
    <module>benchmarks/peers/common</module>
    <module>benchmarks</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- Error Prone needs exports that Maven's own JVM lacks. -->
    <maven.compiler.fork>true</maven.compiler.fork>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-22T00:00:00Z</project.build.outputTimestamp>

    <!-- The Automatic-Module-Name of a module that programs depend on. -->
    <module.name/>

    <!-- The command has a later Pekko than the libraries; docs/upgrading-pekko.md gives the reason. -->
    <pekko.command.version>1.7.1</pekko.command.version>
    <pekko.modules.version>${pekko.version}</pekko.modules.version>

    <!-- Run-time libraries beside those of the BOM -->
    <micrometer.version>1.18.0</micrometer.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.8</logback.version>
    <picocli.version>4.7.7</picocli.version>
    <jspecify.version>1.0.1</jspecify.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <jline.version>4.6.0</jline.version>
    <uplot.version>1.6.30</uplot.version>

    <!-- Benchmarks -->
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jmh.version>1.37</jmh.version>

    <!-- Tests -->
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.3.0</awaitility.version>
    <archunit.version>1.5.0</archunit.version>
    <reactive-streams-tck.version>1.0.4</reactive-streams-tck.version>
    <testng.version>7.3.0</testng.version>
    <selenium.version>4.53.0</selenium.version>
    <!-- Also a peer of the benchmarks. -->
    <duckdb.version>1.5.6.0</duckdb.version>

    <!-- Build -->
    <errorprone.version>2.50.0</errorprone.version>
    <!-- The checks other than NullAway also run only with -Plong, because they triple the time of compilation. -->
    <errorprone.selection>-XepDisableAllChecks</errorprone.selection>
    <compiler.checks>-Xplugin:ErrorProne ${errorprone.selection} -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Spec -XepExcludedPaths:.*/generated-sources/.*</compiler.checks>
    <!-- Tests are analysed only with -Plong, as in .ci/run, because that takes four times as long as compiling them. -->
    <compiler.test.checks>-g</compiler.test.checks>
    <!-- Set by the profile huge-pages. An argument of the compiler cannot be empty. -->
    <compiler.jvm.pages>-XX:-UseLargePages</compiler.jvm.pages>
    <nullaway.version>0.13.8</nullaway.version>
    <googlejavaformat.version>2.0.0</googlejavaformat.version>

    <!-- What the JVMs of tests need to be quiet on JDK 25 -->
    <test.jvm.args>${test.leak.detection} ${test.jvm.memory} ${test.jvm.pages} ${test.jvm.tmpdir} -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow ${test.jvm.final-fields}</test.jvm.args>
    <!-- With the default sizes, loading and compiling classes causes full collections of up to a second. -->
    <test.jvm.memory>-XX:MetaspaceSize=256m -XX:ReservedCodeCacheSize=240m</test.jvm.memory>
    <!-- Set by the profile huge-pages. -->
    <test.jvm.pages/>
    <!-- Set by the profile final-fields. -->
    <test.jvm.final-fields/>
    <!-- Set by the profile linked-tmpdir. -->
    <test.jvm.tmpdir/>
    <!-- Options for the leak detector of Netty, in the module whose tests ask it. -->
    <test.leak.detection/>
    <!-- JVMs for the unit tests of a module, side by side. -->
    <test.forks>1</test.forks>
    <!-- Each module belongs to one part of .ci/run, which skips the tests of the other parts. -->
    <skip.core.tests>false</skip.core.tests>
    <skip.libraries.tests>false</skip.libraries.tests>
    <skip.commands.tests>false</skip.commands.tests>
    <!-- -DskipTests skips those of both kinds. -->
    <skipTests>${skip.libraries.tests}</skipTests>
    <long.runs/>
    <!-- Surefire and Failsafe would add an engine for TestNG, which only the Reactive Streams TCK brings. -->
    <testNGArtifactName>none:none</testNGArtifactName>
    <!-- Tests with generated inputs try a tenth of their seeds, except in the profiles slow and long. -->
    <test.fast>true</test.fast>
    <!-- Set by the profiles slow and long. Without their tests, creating a cache takes longer than it saves. -->
    <test.aot-caches/>
    <!-- The seed of all tests with generated inputs. -->
    <cusinart.test.seed>1</cusinart.test.seed>
    <maven.build.timestamp.format>yyyyMMddHHmmss</maven.build.timestamp.format>
    <excluded.test.groups>long,slow</excluded.test.groups>
    <!-- What the profile long-only runs. A scaled test is in every build, and makes more runs with -Plong. -->
    <long.test.groups>long,scaled</long.test.groups>
    <!-- The output of a test class goes to a file beside its report. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <!-- True if the tests with the tag slow run. -->
    <slow.tests>false</slow.tests>
    <!-- True in modules that have tests of this kind: a JVM that dies early must not pass for none. -->
    <integration.tests.required>false</integration.tests.required>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.cusinart</groupId>
        <artifactId>samples</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cusinart</groupId>
        <artifactId>peers-common</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- The modules of Pekko that a node uses, in a version that needs no BOM. -->
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-actor_2.13</artifactId>
        <version>${pekko.modules.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-actor-typed_2.13</artifactId>
        <version>${pekko.modules.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-cluster_2.13</artifactId>
        <version>${pekko.modules.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-cluster-sharding_2.13</artifactId>
        <version>${pekko.modules.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-cluster-tools_2.13</artifactId>
        <version>${pekko.modules.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-coordination_2.13</artifactId>
        <version>${pekko.modules.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-persistence_2.13</artifactId>
        <version>${pekko.modules.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-pki_2.13</artifactId>
        <version>${pekko.modules.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-protobuf-v3_2.13</artifactId>
        <version>${pekko.modules.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-remote_2.13</artifactId>
        <version>${pekko.modules.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-serialization-jackson_2.13</artifactId>
        <version>${pekko.modules.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-slf4j_2.13</artifactId>
        <version>${pekko.modules.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-stream_2.13</artifactId>
        <version>${pekko.modules.version}</version>
      </dependency>
      <!-- Without LMDB and its native bindings: durable state has a journal of its own. -->
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-cluster-typed_2.13</artifactId>
        <version>${pekko.modules.version}</version>
        <exclusions>
          <exclusion>
            <groupId>org.lmdbjava</groupId>
            <artifactId>lmdbjava</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-distributed-data_2.13</artifactId>
        <version>${pekko.modules.version}</version>
        <exclusions>
          <exclusion>
            <groupId>org.lmdbjava</groupId>
            <artifactId>lmdbjava</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-cluster-sharding-typed_2.13</artifactId>
        <version>${pekko.modules.version}</version>
        <exclusions>
          <exclusion>
            <groupId>org.lmdbjava</groupId>
            <artifactId>lmdbjava</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-simple</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline</artifactId>
        <version>${jline.version}</version>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>uplot</artifactId>
        <version>${uplot.version}</version>
      </dependency>
      <dependency>
        <groupId>org.seleniumhq.selenium</groupId>
        <artifactId>selenium-chrome-driver</artifactId>
        <version>${selenium.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>org.reactivestreams</groupId>
        <artifactId>reactive-streams-tck-flow</artifactId>
        <version>${reactive-streams-tck.version}</version>
      </dependency>
      <!-- JUnit runs the cases of the TCK, which then need only the assertions of TestNG. -->
      <dependency>
        <groupId>org.testng</groupId>
        <artifactId>testng</artifactId>
        <version>${testng.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${project.basedir}/..</directory>
        <targetPath>META-INF</targetPath>
        <includes>
          <include>LICENSE</include>
          <include>NOTICE</include>
        </includes>
      </resource>
    </resources>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.0</version>
          <configuration>
            <archive>
              <manifestEntries>
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <configuration>
            <java>
              <googleJavaFormat>
                <version>${googlejavaformat.version}</version>
              </googleJavaFormat>
              <removeUnusedImports/>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[25,)</version>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <parameters>true</parameters>
          <showWarnings>true</showWarnings>
          <!-- The arguments with -J apply only to a forked compiler. -->
          <compilerArgs>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
            <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
            <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
            <!-- A compilation ends before the optimizing JIT compiler has paid off. -->
            <arg>-J-XX:TieredStopAtLevel=1</arg>
            <arg>-J-XX:+UseSerialGC</arg>
            <arg>-J-Xms1g</arg>
            <arg>-J-XX:MetaspaceSize=256m</arg>
            <arg>-J-XX:ReservedCodeCacheSize=240m</arg>
            <arg>-J${compiler.jvm.pages}</arg>
            <arg>-Xlint:all,-processing,-classfile</arg>
            <arg>-Xdoclint:all,-missing</arg>
            <arg>-Werror</arg>
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
            <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
          </compilerArgs>
          <compilerArgument>${compiler.checks}</compilerArgument>
          <testCompilerArgument>${compiler.test.checks}</testCompilerArgument>
          <annotationProcessorPaths>
            <path>
              <groupId>com.google.errorprone</groupId>
              <artifactId>error_prone_core</artifactId>
              <version>${errorprone.version}</version>
            </path>
            <path>
              <groupId>com.uber.nullaway</groupId>
              <artifactId>nullaway</artifactId>
              <version>${nullaway.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.6.1</version>
        <configuration>
          <argLine>${test.jvm.args}</argLine>
          <forkCount>${test.forks}</forkCount>
          <!-- Commands without an address must not find the developer's own cluster. -->
          <environmentVariables>
            <XDG_CONFIG_HOME>${project.build.directory}/config</XDG_CONFIG_HOME>
            <XDG_STATE_HOME>${project.build.directory}/state</XDG_STATE_HOME>
          </environmentVariables>
          <excludedEnvironmentVariables>CUSINART_PROFILE</excludedEnvironmentVariables>
          <systemPropertyVariables>
            <cusinart.test.seed>${cusinart.test.seed}</cusinart.test.seed>
            <test.fast>${test.fast}</test.fast>
            <test.long-runs>${long.runs}</test.long-runs>
            <test.aot-caches>${test.aot-caches}</test.aot-caches>
          </systemPropertyVariables>
          <excludedGroups>${excluded.test.groups}</excludedGroups>
          <trimStackTrace>false</trimStackTrace>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>3.6.1</version>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <argLine>${test.jvm.args}</argLine>
          <excludedGroups>${excluded.test.groups}</excludedGroups>
          <!-- Commands without an address must not find the developer's own cluster. -->
          <environmentVariables>
            <XDG_CONFIG_HOME>${project.build.directory}/config</XDG_CONFIG_HOME>
            <XDG_STATE_HOME>${project.build.directory}/state</XDG_STATE_HOME>
          </environmentVariables>
          <excludedEnvironmentVariables>CUSINART_PROFILE</excludedEnvironmentVariables>
          <systemPropertyVariables>
            <cusinart.test.seed>${cusinart.test.seed}</cusinart.test.seed>
            <test.long-runs>${long.runs}</test.long-runs>
            <test.aot-caches>${test.aot-caches}</test.aot-caches>
          </systemPropertyVariables>
          <skipTests>${skipTests}</skipTests>
          <failIfNoTests>${integration.tests.required}</failIfNoTests>
          <trimStackTrace>false</trimStackTrace>
          <!-- Tests start JVMs of their own with this class path. -->
          <useManifestOnlyJar>false</useManifestOnlyJar>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <id>rules</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.8,)</version>
                </requireMavenVersion>
                <dependencyConvergence/>
                <banDuplicatePomDependencyVersions/>
                <bannedDependencies>
                  <message>A dependency is banned or below its floor; the floors close known holes.</message>
                  <excludes>
                    <exclude>com.typesafe.akka:*</exclude>
                    <exclude>log4j:*</exclude>
                    <exclude>org.lz4:*</exclude>
                    <exclude>at.yawk.lz4:lz4-java:[,1.11.4)</exclude>
                    <exclude>ch.qos.logback:*:[,1.6.3)</exclude>
                    <exclude>com.esotericsoftware:kryo:[,5.6.2)</exclude>
                    <exclude>com.fasterxml.jackson.core:jackson-core:[,2.22.4)</exclude>
                    <exclude>com.fasterxml.jackson.core:jackson-databind:[,2.22.4)</exclude>
                    <exclude>com.fasterxml.jackson.dataformat:*:[,2.22.4)</exclude>
                    <exclude>com.github.luben:zstd-jni:[,1.5.7-14)</exclude>
                    <exclude>com.google.protobuf:protobuf-java:[,4.36.2)</exclude>
                    <exclude>io.grpc:*:[,1.85.1)</exclude>
                    <!-- Has a Netty of its own, which no floor sees. -->
                    <exclude>io.grpc:grpc-netty-shaded</exclude>
                    <exclude>io.netty:*:[,4.2.20.Final)</exclude>
                    <exclude>org.apache.pekko:pekko-management_2.13:[,1.1.1)</exclude>
                    <exclude>org.xerial.snappy:snappy-java:[,1.1.10.4)</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Sources and Javadoc belong to the phase install, so that package and verify do not wait for them. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <version>3.4.0</version>
        <executions>
          <execution>
            <id>source</id>
            <phase>install</phase>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <!-- Selects the sources of the declared API for Javadoc. -->
            <id>api-sources</id>
            <phase>install</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="api.list" location="${project.basedir}/../api/types.txt"/>
                <available property="api.listed" file="${api.list}"/>
                <sync todir="${project.build.directory}/api-sources" includeEmptyDirs="false">
                  <fileset dir="${project.build.sourceDirectory}" erroronmissingdir="false">
                    <includesfile name="${api.list}" if="api.listed"/>
                  </fileset>
                </sync>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <version>3.12.0</version>
        <executions>
          <execution>
            <id>javadoc</id>
            <phase>install</phase>
            <goals>
              <goal>jar</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <sourcepath>${project.build.directory}/api-sources</sourcepath>
          <!-- The compiler has checked the comments. -->
          <doclint>none</doclint>
          <quiet>true</quiet>
          <use>false</use>
          <legacyMode>true</legacyMode>
          <detectOfflineLinks>false</detectOfflineLinks>
          <!-- The other sources are read, but not documented. -->
          <additionalOptions>--no-fonts -sourcepath '${project.build.sourceDirectory}${path.separator}${project.build.directory}/generated-sources/protobuf/java'</additionalOptions>
          <additionalJOptions>
            <option>-J-XX:TieredStopAtLevel=1</option>
            <option>-J-XX:+UseSerialGC</option>
          </additionalJOptions>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <version>3.1.4</version>
        <executions>
          <execution>
            <!-- Would run before the two plugins above. -->
            <id>default-install</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>install</id>
            <phase>install</phase>
            <goals>
              <goal>install</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- In a module without tests, both plugins would report that they have nothing to run. -->
      <id>no-tests</id>
      <activation>
        <file>
          <missing>${basedir}/src/test/java</missing>
        </file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Compiles without static analysis: for the launcher, and while one tries things. -->
      <id>quick</id>
      <properties>
        <compiler.checks>-g</compiler.checks>
        <enforcer.skip>true</enforcer.skip>
      </properties>
    </profile>
    <profile>
      <!-- No static analysis, and no tests that start nodes or processes. -->
      <id>fast</id>
      <properties>
        <compiler.checks>-g</compiler.checks>
        <enforcer.skip>true</enforcer.skip>
        <excluded.test.groups>long,slow,cluster</excluded.test.groups>
        <!-- The first pattern is Surefire's default. The architecture tests are static analysis. -->
        <surefire.excludes>**/*$*,**/*ArchitectureTest.java</surefire.excludes>
      </properties>
    </profile>
    <profile>
      <!-- The systems that the benchmarks compare Cusinart with. -->
      <id>peers</id>
      <modules>
        <module>benchmarks/peers</module>
      </modules>
    </profile>
    <profile>
      <!-- google-java-format needs Maven's own JVM to be new; .ci/run checks the format on JDK 25. -->
      <id>format-check</id>
      <activation>
        <jdk>[25,)</jdk>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>verify</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Saves a few percent of the CPU time of compilers and tests. Only JVMs for Linux know the option. -->
      <id>huge-pages</id>
      <activation>
        <file>
          <exists>/sys/kernel/mm/transparent_hugepage/enabled</exists>
        </file>
      </activation>
      <properties>
        <test.jvm.pages>-XX:+UseTransparentHugePages</test.jvm.pages>
        <compiler.jvm.pages>-XX:+UseTransparentHugePages</compiler.jvm.pages>
      </properties>
    </profile>
    <profile>
      <!-- Deserialization sets final fields, for which JDK 26 prints a warning. -->
      <id>final-fields</id>
      <activation>
        <jdk>[26,)</jdk>
      </activation>
      <properties>
        <test.jvm.final-fields>--illegal-final-field-mutation=allow</test.jvm.final-fields>
      </properties>
    </profile>
    <profile>
      <!-- On macOS, the temporary directory is behind a symbolic link. This gives Linux the same. -->
      <id>linked-tmpdir</id>
      <activation>
        <file>
          <exists>/proc/self/root/tmp</exists>
        </file>
      </activation>
      <properties>
        <test.jvm.tmpdir>-Djava.io.tmpdir=/proc/self/root/tmp</test.jvm.tmpdir>
      </properties>
    </profile>
    <profile>
      <!-- Also the tests with the tag slow, and all seeds. .ci/run uses it. -->
      <id>slow</id>
      <properties>
        <excluded.test.groups>long</excluded.test.groups>
        <slow.tests>true</slow.tests>
        <test.fast>false</test.fast>
        <test.aot-caches>${maven.multiModuleProjectDirectory}/target/aot-caches</test.aot-caches>
      </properties>
    </profile>
    <profile>
      <!-- Also the slow tests, the long fault runs, and all checks of Error Prone. -->
      <id>long</id>
      <properties>
        <excluded.test.groups/>
        <slow.tests>true</slow.tests>
        <test.fast>false</test.fast>
        <test.aot-caches>${maven.multiModuleProjectDirectory}/target/aot-caches</test.aot-caches>
        <cusinart.test.seed>${maven.build.timestamp}</cusinart.test.seed>
        <compiler.test.checks>${compiler.checks}</compiler.test.checks>
        <errorprone.selection/>
        <!-- Some long tests pass paths to processes with another root or without /proc. -->
        <test.jvm.tmpdir/>
        <long.runs>${maven.multiModuleProjectDirectory}/target/long-runs-${maven.build.timestamp}.txt</long.runs>
      </properties>
    </profile>
    <profile>
      <!-- With -Plong: omits the short tests, and runs all long ones under Failsafe. See .ci/long. -->
      <id>long-only</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <skipTests>true</skipTests>
            </configuration>
          </plugin>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <groups>${long.test.groups}</groups>
              <includes>
                <include>**/*Test.java</include>
                <include>**/*IT.java</include>
              </includes>
              <failIfNoTests>false</failIfNoTests>
              <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
              <forkedProcessTimeoutInSeconds>7200</forkedProcessTimeoutInSeconds>
              <reportsDirectory>${project.build.directory}/long-tests</reportsDirectory>
              <summaryFile>${project.build.directory}/long-tests/summary.xml</summaryFile>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Uses the classes of the previous build, whatever has changed. -->
      <id>no-compile</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <skipMain>true</skipMain>
              <skip>true</skip>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
