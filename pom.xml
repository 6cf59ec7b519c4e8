<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd"
    child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.tamada</groupId>
  <artifactId>tamada-parent</artifactId>
  <version>0.7.0</version>
  <packaging>pom</packaging>

  <name>Tamada</name>
  <description>High availability for PostgreSQL: an agent, a command line and a library, compatible with Patroni</description>
  <!-- Public Maven repositories require this metadata. -->
  <url>${home.url}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
      <distribution>repo</distribution>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>Tamada maintainers</name>
      <url>${home.url}</url>
    </developer>
  </developers>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false">
    <url>${home.url}</url>
    <connection>scm:git:${home.url}.git</connection>
  </scm>

  <!-- The libraries that users depend on. The profile `everything` has the other modules.
       A new module is one line here and one entry in bom/pom.xml; a new backend also goes into agent-cli, ctl-cli and dist.
       A parallel build starts modules in this order, so those with the longest tests come first. -->
  <modules>
    <module>bom</module>
    <module>ha-core</module>
    <module>dcs-support</module>
    <module>configuration</module>
    <module>testing/testkit</module>
    <module>pg-manager</module>
    <module>dcs-raft</module>
    <module>dcs-etcd</module>
    <module>dcs-zookeeper</module>
    <module>dcs-consul</module>
    <module>dcs-kubernetes</module>
    <module>rest-api</module>
    <module>citus</module>
    <module>node</module>
    <module>jdbc</module>
    <module>client</module>
    <module>testing/testkit-cluster</module>
  </modules>

  <properties>
    <!-- The project URL. Set it here and in bom/pom.xml before publishing. -->
    <home.url>https://tamada.invalid</home.url>

    <errorprone.excluded>none</errorprone.excluded>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- A fixed timestamp makes the build reproducible. -->
    <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp>

    <!-- `mvn verify` runs the quick tests that need no server, and `mvn -Pit verify` runs all. -->
    <tests.excludedTags>integration,slow,full</tests.excludedTags>
    <tests.timeoutSeconds>600</tests.timeoutSeconds>
    <tests.forks>1</tests.forks>
    <!-- Set by the profile `coverage`. -->
    <tests.agent />
    <!-- No optimizing compiler: a test JVM exits before it pays off. -->
    <tests.jvmArguments>-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</tests.jvmArguments>

    <animal-sniffer.version>1.30.1</animal-sniffer.version>
    <archunit.version>1.5.1</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <audience-annotations.version>0.15.1</audience-annotations.version>
    <awaitility.version>4.4.1</awaitility.version>
    <checker-qual.version>4.5.0</checker-qual.version>
    <commons-collections4.version>4.6.0</commons-collections4.version>
    <commons-logging.version>1.4.0</commons-logging.version>
    <consul-client.version>1.12.2</consul-client.version>
    <curator.version>5.9.0</curator.version>
    <errorprone.version>2.54.0</errorprone.version>
    <extra-enforcer-rules.version>1.14.0</extra-enforcer-rules.version>
    <flyway.version>13.15.0</flyway.version>
    <google-common-protos.version>2.85.0</google-common-protos.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <gson.version>2.15.0</gson.version>
    <hikari.version>7.1.0</hikari.version>
    <java-diff-utils.version>4.18</java-diff-utils.version>
    <jetbrains-annotations.version>26.1.0</jetbrains-annotations.version>
    <jetcd.version>0.8.7</jetcd.version>
    <jmh.version>1.37</jmh.version>
    <jose4j.version>0.9.7</jose4j.version>
    <jraft.version>1.4.1</jraft.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <kotlin.version>2.5.0</kotlin.version>
    <kubernetes-client.version>27.0.1</kubernetes-client.version>
    <nullaway.version>0.14.4</nullaway.version>
    <okio.version>3.19.0</okio.version>
    <picocli.version>4.7.7</picocli.version>
    <postgresql.version>42.7.15</postgresql.version>
    <slf4j.version>2.0.20</slf4j.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <snappy.version>1.1.10.13</snappy.version>
    <spring.version>7.1.1</spring.version>
    <swagger-annotations.version>1.6.17</swagger-annotations.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Tamada's artifacts are listed only in the BOM. -->
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-bom</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <!-- Direct dependencies of the modules. -->
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <dependency>
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>${postgresql.version}</version>
        <exclusions>
          <exclusion>
            <groupId>org.checkerframework</groupId>
            <artifactId>checker-qual</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.yaml</groupId>
        <artifactId>snakeyaml</artifactId>
        <version>${snakeyaml.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.java-diff-utils</groupId>
        <artifactId>java-diff-utils</artifactId>
        <version>${java-diff-utils.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-jdk14</artifactId>
        <version>${slf4j.version}</version>
      </dependency>

      <dependency>
        <groupId>com.zaxxer</groupId>
        <artifactId>HikariCP</artifactId>
        <version>${hikari.version}</version>
      </dependency>

      <!-- Only for compiling and testing the JDBC driver. -->
      <dependency>
        <groupId>org.flywaydb</groupId>
        <artifactId>flyway-core</artifactId>
        <version>${flyway.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.springframework</groupId>
        <artifactId>spring-context</artifactId>
        <version>${spring.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.springframework</groupId>
        <artifactId>spring-beans</artifactId>
        <version>${spring.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.springframework</groupId>
        <artifactId>spring-core</artifactId>
        <version>${spring.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>commons-logging</groupId>
        <artifactId>commons-logging</artifactId>
        <version>${commons-logging.version}</version>
      </dependency>

      <!-- DCS client libraries. -->
      <dependency>
        <groupId>com.alipay.sofa</groupId>
        <artifactId>jraft-core</artifactId>
        <version>${jraft.version}</version>
        <exclusions>
          <!-- Duplicates all Netty classes in one jar. dcs-raft declares the parts that it needs. -->
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-all</artifactId>
          </exclusion>
          <!-- Deserialises arbitrary classes; requests here are protobuf only. -->
          <exclusion>
            <groupId>com.alipay.sofa</groupId>
            <artifactId>hessian</artifactId>
          </exclusion>
          <!-- 61 MB for SOFAJRaft's log storage, which dcs-raft replaces with its own. -->
          <exclusion>
            <groupId>org.rocksdb</groupId>
            <artifactId>rocksdbjni</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.ow2.asm</groupId>
            <artifactId>asm</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.etcd</groupId>
        <artifactId>jetcd-grpc</artifactId>
        <version>${jetcd.version}</version>
        <exclusions>
          <!-- Vert.x stubs, which are not used. -->
          <exclusion>
            <groupId>io.vertx</groupId>
            <artifactId>vertx-grpc</artifactId>
          </exclusion>
          <!-- dcs-etcd uses the shaded transport. -->
          <exclusion>
            <groupId>io.grpc</groupId>
            <artifactId>grpc-netty</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.curator</groupId>
        <artifactId>curator-framework</artifactId>
        <version>${curator.version}</version>
        <exclusions>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-tcnative-boringssl-static</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-native-epoll</artifactId>
          </exclusion>
          <exclusion>
            <groupId>commons-io</groupId>
            <artifactId>commons-io</artifactId>
          </exclusion>
          <!-- For ZooKeeper's lookup of SRV records; dcs-zookeeper supplies the addresses itself. -->
          <exclusion>
            <groupId>dnsjava</groupId>
            <artifactId>dnsjava</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.kiwiproject</groupId>
        <artifactId>consul-client</artifactId>
        <version>${consul-client.version}</version>
        <exclusions>
          <!-- Retrofit's OkHttp 4; the client brings okhttp-jvm 5, which has the same classes. -->
          <exclusion>
            <groupId>com.squareup.okhttp3</groupId>
            <artifactId>okhttp</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.kubernetes</groupId>
        <artifactId>client-java</artifactId>
        <version>${kubernetes-client.version}</version>
        <exclusions>
          <!-- The same API objects for protobuf, 13 MB. -->
          <exclusion>
            <groupId>io.kubernetes</groupId>
            <artifactId>client-java-proto</artifactId>
          </exclusion>
        </exclusions>
      </dependency>

      <dependency>
        <groupId>org.checkerframework</groupId>
        <artifactId>checker-qual</artifactId>
        <version>${checker-qual.version}</version>
      </dependency>

      <!-- Later versions than the client libraries ask for, in what Tamada ships; LinkageTest checks that they fit. They are not in
           the BOM, because an application must be free to choose, for example, its version of Kotlin. -->
      <dependency>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>animal-sniffer-annotations</artifactId>
        <version>${animal-sniffer.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.yetus</groupId>
        <artifactId>audience-annotations</artifactId>
        <version>${audience-annotations.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-collections4</artifactId>
        <version>${commons-collections4.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jetbrains</groupId>
        <artifactId>annotations</artifactId>
        <version>${jetbrains-annotations.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bitbucket.b_c</groupId>
        <artifactId>jose4j</artifactId>
        <version>${jose4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jetbrains.kotlin</groupId>
        <artifactId>kotlin-stdlib</artifactId>
        <version>${kotlin.version}</version>
      </dependency>
      <dependency>
        <groupId>com.squareup.okio</groupId>
        <artifactId>okio-jvm</artifactId>
        <version>${okio.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.api.grpc</groupId>
        <artifactId>proto-google-common-protos</artifactId>
        <version>${google-common-protos.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swagger</groupId>
        <artifactId>swagger-annotations</artifactId>
        <version>${swagger-annotations.version}</version>
      </dependency>

      <!-- Tests. -->
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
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
      <!-- For a ZooKeeper server. -->
      <dependency>
        <groupId>org.xerial.snappy</groupId>
        <artifactId>snappy-java</artifactId>
        <version>${snappy.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- For every module: nullness annotations, JUnit and AssertJ. -->
  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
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
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <proc>none</proc>
          </configuration>
        </plugin>
        <!-- Lists a module's libraries, from which the launcher makes the class path of a backend. -->
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
          <executions>
            <execution>
              <id>class-path</id>
              <phase>package</phase>
              <goals>
                <goal>build-classpath</goal>
              </goals>
              <configuration>
                <includeScope>runtime</includeScope>
                <prefix>lib</prefix>
                <fileSeparator>/</fileSeparator>
                <pathSeparator>:</pathSeparator>
                <outputFile>${project.build.directory}/class-path</outputFile>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifestEntries>
                <!-- Takes effect only in modules without a module-info.java. -->
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
                <Implementation-Title>${project.artifactId}</Implementation-Title>
                <Implementation-Version>${project.version}</Implementation-Version>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <doclint>all,-missing</doclint>
            <failOnWarnings>true</failOnWarnings>
            <quiet>true</quiet>
            <notimestamp>true</notimestamp>
            <!-- Otherwise the plugin starts another Maven in each module that it links to. -->
            <detectOfflineLinks>false</detectOfflineLinks>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <!-- Attaches a self-contained jar. The plain jar and the POM stay as they are. -->
        <plugin>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
          <executions>
            <execution>
              <id>standalone</id>
              <goals>
                <goal>shade</goal>
              </goals>
              <configuration>
                <shadedArtifactAttached>true</shadedArtifactAttached>
                <shadedClassifierName>standalone</shadedClassifierName>
                <createDependencyReducedPom>false</createDependencyReducedPom>
                <filters>
                  <filter>
                    <artifact>*:*</artifact>
                    <excludes>
                      <exclude>**/module-info.class</exclude>
                      <exclude>META-INF/*.SF</exclude>
                      <exclude>META-INF/*.DSA</exclude>
                      <exclude>META-INF/*.RSA</exclude>
                    </excludes>
                  </filter>
                </filters>
                <transformers>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer" />
                  <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                    <resource>META-INF/THIRD-PARTY.txt</resource>
                    <file>${project.build.directory}/THIRD-PARTY.txt</file>
                  </transformer>
                  <!-- Of files with the same name, only the first would be kept. -->
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/NOTICE</resource>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/NOTICE.txt</resource>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/LICENSE.md</resource>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/LICENSE</resource>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/LICENSE.txt</resource>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                    <manifestEntries>
                      <Class-Path />
                      <Multi-Release>true</Multi-Release>
                    </manifestEntries>
                  </transformer>
                </transformers>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>@{tests.agent} ${tests.jvmArguments}</argLine>
            <forkCount>${tests.forks}</forkCount>
            <excludedGroups>${tests.excludedTags}</excludedGroups>
            <!-- A hung test fails by its own timeout first, in a thread that can be abandoned, and otherwise by the timeout of
                 the JVM. -->
            <forkedProcessTimeoutInSeconds>${tests.timeoutSeconds}</forkedProcessTimeoutInSeconds>
            <properties>
              <configurationParameters>
                junit.jupiter.execution.timeout.default = 4 m
                junit.jupiter.execution.timeout.thread.mode.default = SEPARATE_THREAD
                junit.jupiter.execution.timeout.threaddump.enabled = true
              </configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <!-- Writes THIRD-PARTY.txt from the POMs of a module's libraries. -->
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>license-maven-plugin</artifactId>
          <version>2.11.0</version>
          <executions>
            <execution>
              <id>third-party</id>
              <phase>prepare-package</phase>
              <goals>
                <goal>add-third-party</goal>
              </goals>
              <configuration>
                <fileTemplate>${project.basedir}/../dist/src/main/notices/third-party.ftl</fileTemplate>
                <outputDirectory>${project.build.directory}</outputDirectory>
                <addOutputDirectoryAsResourceDir>false</addOutputDirectoryAsResourceDir>
                <force>true</force>
                <excludedScopes>provided,test</excludedScopes>
                <excludedGroups>io\.tamada</excludedGroups>
                <failOnMissing>true</failOnMissing>
                <licenseMerges>
                  <licenseMerge>Apache-2.0|Apache 2.0|Apache License 2.0|Apache License, Version 2.0|The Apache License, Version 2.0|The Apache Software License, Version 2.0|The Apache Software License, version 2.0</licenseMerge>
                  <licenseMerge>MIT|MIT license</licenseMerge>
                </licenseMerges>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <googleJavaFormat>
                <version>${google-java-format.version}</version>
                <style>AOSP</style>
              </googleJavaFormat>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <!-- Runs first, so that an old JDK is reported before anything else fails. Java 8 gets this far because
               .mvn/jvm.config lets it ignore the options that it does not know. -->
          <execution>
            <id>tools</id>
            <phase>validate</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>Set JAVA_HOME to JDK 25 or later: Tamada cannot be built with Java ${java.version}.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10.0,)</version>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-source-plugin</artifactId>
        <executions>
          <execution>
            <id>sources</id>
            <phase>package</phase>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>everything</id>
      <activation>
        <property>
          <name>!libraries</name>
        </property>
      </activation>
      <modules>
        <module>agent-cli</module>
        <module>ctl-cli</module>
        <module>testing/simulator</module>
        <module>testing/benchmarks</module>
        <module>testing/harness</module>
        <module>testing/tools</module>
        <module>examples/backends</module>
        <module>examples/jdbc-pool</module>
        <module>examples/jdbc-spring-boot</module>
        <module>dist</module>
        <module>examples/embed-minimal</module>
        <module>examples/embed-engine</module>
        <module>examples/cluster-observer</module>
        <module>examples/junit-cluster</module>
        <module>examples/custom-backend</module>
      </modules>
    </profile>
    <!-- `mvn install -Dlibraries` installs only the libraries, with their sources and Javadoc, and builds no tests. -->
    <profile>
      <id>libraries</id>
      <activation>
        <property>
          <name>libraries</name>
        </property>
      </activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <license.skipAddThirdParty>true</license.skipAddThirdParty>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-shade-plugin</artifactId>
              <configuration>
                <skip>true</skip>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <!-- A warning that a later JDK adds must not stop an installation. -->
              <failOnWarnings>false</failOnWarnings>
              <additionalJOptions>
                <option>-J-XX:TieredStopAtLevel=1</option>
                <option>-J-XX:+UseSerialGC</option>
              </additionalJOptions>
            </configuration>
            <executions>
              <execution>
                <id>javadoc</id>
                <phase>package</phase>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The linters, which dev/lint/java runs. They compile into a directory of their own: Maven would skip classes that a build
         without them has left, and tests may be running on those. -->
    <profile>
      <id>lint</id>
      <properties>
        <maven.compiler.failOnWarning>true</maven.compiler.failOnWarning>
      </properties>
      <build>
        <directory>target/lint</directory>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <showWarnings>true</showWarnings>
                <compilerArgs>
                  <!-- Most libraries are still automatic modules. The `exports` lint would demand `requires static transitive` for
                       the nullness annotations, and users would then need them to compile. -->
                  <arg>-Xlint:all,-exports,-requires-automatic,-requires-transitive-automatic</arg>
                  <arg>-Xdoclint:all,-missing</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:${errorprone.excluded} -Xep:MissingSummary:OFF -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</arg>
                </compilerArgs>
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
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <dependencies>
              <dependency>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>extra-enforcer-rules</artifactId>
                <version>${extra-enforcer-rules.version}</version>
              </dependency>
            </dependencies>
            <executions>
              <execution>
                <id>dependencies</id>
                <phase>validate</phase>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <dependencyConvergence />
                    <requireUpperBoundDeps />
                    <bannedDependencies>
                      <excludes>
                        <exclude>log4j:*</exclude>
                        <exclude>commons-logging:*</exclude>
                        <exclude>io.netty:netty-all</exclude>
                        <exclude>com.alipay.sofa:hessian</exclude>
                      </excludes>
                      <includes>
                        <include>commons-logging:commons-logging:*:jar:test</include>
                      </includes>
                    </bannedDependencies>
                    <banDuplicateClasses>
                      <findAllDuplicates>true</findAllDuplicates>
                      <ignoreClasses>
                        <ignoreClass>module-info</ignoreClass>
                      </ignoreClasses>
                    </banDuplicateClasses>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>format</id>
                <phase>test-compile</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- All tests, including those with real DCS servers and PostgreSQL. `./check` uses this profile after it has prepared the
         host. -->
    <profile>
      <id>it</id>
      <properties>
        <tests.excludedTags />
        <tests.timeoutSeconds>2400</tests.timeoutSeconds>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>not-as-root</id>
                <phase>validate</phase>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <requireProperty>
                      <property>user.name</property>
                      <regex>(?!root$).*</regex>
                      <regexMessage>PostgreSQL refuses to run as root, so these tests cannot: run ./check, or dev/as-tester mvn -Pit verify.</regexMessage>
                    </requireProperty>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Records which code the tests run. The module dist writes the report. -->
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>0.8.16</version>
            <executions>
              <execution>
                <id>record</id>
                <goals>
                  <goal>prepare-agent</goal>
                </goals>
                <configuration>
                  <propertyName>tests.agent</propertyName>
                  <includes>
                    <include>io.tamada.*</include>
                  </includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Eclipse and VS Code always compile tests as a part of their Java module, and some tests use the JDK's HTTP server. -->
    <profile>
      <id>eclipse</id>
      <activation>
        <property>
          <name>m2e.version</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <!-- Their compiler ignores these options for an older release, such as the JDBC driver's. -->
              <release>25</release>
              <compilerArgs>
                <arg>--add-modules=jdk.httpserver</arg>
                <arg>--add-reads=${module.name}=jdk.httpserver</arg>
              </compilerArgs>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Builds the Javadoc of every module. The profile `lint` checks the comments too. -->
    <profile>
      <id>docs</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc</id>
                <phase>package</phase>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- For dev/lint/javadoc, which runs beside tests that use the build. -->
    <profile>
      <id>javadoc</id>
      <build>
        <directory>target/javadoc</directory>
      </build>
    </profile>
  </profiles>
</project>
