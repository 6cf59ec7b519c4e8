<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tamada</groupId>
    <artifactId>tamada-parent</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>tamada-pg-manager</artifactId>

  <name>Tamada PostgreSQL manager</name>
  <description>Manages the local PostgreSQL server: processes, configuration files, replication, rewind, bootstrap</description>

  <properties>
    <module.name>io.tamada.pg</module.name>
    <!-- The tests with servers mostly wait, so three run in parallel. -->
    <tests.forks>3</tests.forks>
    <!-- SCRAM logins are most of what these tests compute, and only the optimizing compiler uses the CPU's SHA instructions. The
         high thresholds keep it away from other code. -->
    <tests.compiler>-XX:Tier4InvocationThreshold=200000 -XX:Tier4MinInvocationThreshold=20000 -XX:Tier4CompileThreshold=400000 -XX:Tier4BackEdgeThreshold=1000000</tests.compiler>
    <!-- Set to true if there is no C compiler. On Linux the agent then needs a watchdog or `lease_guard: off`. -->
    <lease-guard.skip>false</lease-guard.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-ha-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-io</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-dcs-support</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-operations</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-configuration</artifactId>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
    </dependency>
    <!-- Annotations in the driver's classes: the compiler warns when it cannot find them. -->
    <dependency>
      <groupId>org.checkerframework</groupId>
      <artifactId>checker-qual</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <lease-guard.skip>${lease-guard.skip}</lease-guard.skip>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>lease-guard</id>
            <phase>compile</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${lease-guard.skip}</skip>
              <executable>sh</executable>
              <arguments>
                <argument>${project.basedir}/src/main/c/build</argument>
                <argument>${project.build.directory}/native/lease-guard</argument>
                <argument>${project.build.outputDirectory}/io/tamada/pg/guard</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The lease guard uses system calls that only Linux has. -->
    <profile>
      <id>not-linux</id>
      <activation>
        <os>
          <name>!linux</name>
        </os>
      </activation>
      <properties>
        <lease-guard.skip>true</lease-guard.skip>
      </properties>
    </profile>
  </profiles>
</project>
