<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tamada</groupId>
    <artifactId>tamada-parent</artifactId>
    <version>0.8.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>tamada-tools</artifactId>

  <name>Tamada development tools</name>
  <description>The programs behind ./demo, ./check and the scripts in dev/; not published</description>

  <properties>
    <module.name>io.tamada.tools</module.name>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <!-- Files that are older than this check. -->
    <errorprone.excluded>.*/(Chronicle|Clocks|Crowd|EtcdStore|Flags|Network|PodObjects|Record|Report|RestLoad|Screen).java</errorprone.excluded>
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
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-node</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <!-- Files that are older than this check. -->
            <excludes>
              <exclude>**/Chronicle.java</exclude>
              <exclude>**/Clocks.java</exclude>
              <exclude>**/Crowd.java</exclude>
              <exclude>**/Demo.java</exclude>
              <exclude>**/EtcdStore.java</exclude>
              <exclude>**/Flags.java</exclude>
              <exclude>**/Network.java</exclude>
              <exclude>**/PodObjects.java</exclude>
              <exclude>**/Record.java</exclude>
              <exclude>**/Report.java</exclude>
              <exclude>**/RestLoad.java</exclude>
              <exclude>**/Screen.java</exclude>
              <exclude>**/StepFailed.java</exclude>
              <exclude>**/Stop.java</exclude>
            </excludes>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
