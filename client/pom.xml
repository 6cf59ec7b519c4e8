<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tamada</groupId>
    <artifactId>tamada-parent</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>tamada-client</artifactId>

  <name>Tamada client</name>
  <description>A typed API for cluster administration, and a DataSource that follows the primary</description>

  <properties>
    <module.name>io.tamada.client</module.name>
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
      <groupId>io.tamada</groupId>
      <artifactId>tamada-jdbc</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <!-- The tests run on the class path: they have their own service providers and HTTP server. -->
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <useModulePath>false</useModulePath>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <useModulePath>false</useModulePath>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
