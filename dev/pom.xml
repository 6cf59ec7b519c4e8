<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tamada</groupId>
    <artifactId>tamada-parent</artifactId>
    <version>0.4.0</version>
  </parent>

  <artifactId>tamada-dev</artifactId>

  <name>Tamada development tools</name>
  <description>The programs behind ./demo, dev/chaos, dev/benchmark and dev/rest-load; not published</description>

  <properties>
    <module.name>io.tamada.dev</module.name>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <!-- Files that are older than this check. -->
    <errorprone.excluded>.*/dev/(faults/(Chronicle|Clocks|EtcdStore|Flags|Network|Report).java|load/.*|demo/(Screen|Record).java)</errorprone.excluded>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-harness</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-ctl-cli</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>

  <build>
    <sourceDirectory>.</sourceDirectory>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- The files directly in dev/ are single-file programs. -->
          <includes>
            <include>*/*.java</include>
            <include>faults/*/*.java</include>
          </includes>
        </configuration>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes>
              <include>*/*.java</include>
              <include>faults/*/*.java</include>
            </includes>
            <!-- Files that are older than this check. -->
            <excludes>
              <exclude>faults/Chronicle.java</exclude>
              <exclude>faults/Clocks.java</exclude>
              <exclude>faults/EtcdStore.java</exclude>
              <exclude>faults/Flags.java</exclude>
              <exclude>faults/Network.java</exclude>
              <exclude>faults/Report.java</exclude>
              <exclude>load/*</exclude>
              <exclude>demo/Demo.java</exclude>
              <exclude>demo/Record.java</exclude>
              <exclude>demo/Screen.java</exclude>
              <exclude>demo/St*.java</exclude>
            </excludes>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
