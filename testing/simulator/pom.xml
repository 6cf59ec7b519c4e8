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

  <artifactId>tamada-simulator</artifactId>

  <name>Tamada simulator</name>
  <description>The production engine with simulated time, DCS, network and PostgreSQL</description>

  <properties>
    <module.name>io.tamada.simulator</module.name>
    <!-- The simulator schedules virtual threads itself, for which the JDK has no public API. -->
    <tests.jvmArguments>-Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Djdk.trackAllThreads=false --enable-native-access=ALL-UNNAMED --add-opens java.base/java.lang=ALL-UNNAMED</tests.jvmArguments>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-ha-core</artifactId>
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
      <artifactId>tamada-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-pg-manager</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-rest-api</artifactId>
    </dependency>
  </dependencies>

  <build>
  </build>
</project>
