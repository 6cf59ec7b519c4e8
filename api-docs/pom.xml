<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tamada</groupId>
    <artifactId>tamada-parent</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>tamada-api-docs</artifactId>

  <name>Tamada API documentation</name>
  <description>The Javadoc of the public API of all modules, linked in one site</description>

  <properties>
    <module.name>io.tamada.docs</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-testkit-cluster</artifactId>
    </dependency>
    <!-- The contracts of the test kit use these, which the parent POM gives the scope test. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <configuration>
            <doctitle>Tamada ${project.version}</doctitle>
            <windowtitle>Tamada</windowtitle>
            <sourcepath>../ha-core/src/main/java;../io/src/main/java;../dcs-support/src/main/java;../operations/src/main/java;../configuration/src/main/java;../pg-manager/src/main/java;../rest-api/src/main/java;../node/src/main/java;../jdbc/src/main/java;../client/src/main/java;../testing/testkit/src/main/java;../testing/testkit-cluster/src/main/java</sourcepath>
            <sourceFileExcludes>
              <exclude>module-info.java</exclude>
            </sourceFileExcludes>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
