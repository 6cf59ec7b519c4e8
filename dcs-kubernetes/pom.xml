<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tamada</groupId>
    <artifactId>tamada-parent</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>tamada-dcs-kubernetes</artifactId>

  <name>Tamada DCS: Kubernetes</name>
  <description>Kubernetes DCS backend, built on the official client and using Patroni's annotation layout</description>

  <properties>
    <module.name>io.tamada.dcs.kubernetes</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-io</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-dcs-support</artifactId>
    </dependency>
    <!-- Used for credentials, certificates and transport. Requests, deadlines and object parsing are implemented here. -->
    <dependency>
      <groupId>io.kubernetes</groupId>
      <artifactId>client-java</artifactId>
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
        <artifactId>maven-dependency-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <artifactSet>
            <!-- The programs' self-contained jars have these. -->
            <excludes>
              <exclude>io.tamada:tamada-ha-core</exclude>
              <exclude>io.tamada:tamada-io</exclude>
              <exclude>io.tamada:tamada-dcs-support</exclude>
              <exclude>io.tamada:tamada-configuration</exclude>
            </excludes>
          </artifactSet>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
