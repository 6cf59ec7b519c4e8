<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tamada</groupId>
    <artifactId>tamada-parent</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>tamada-dcs-raft</artifactId>

  <name>Tamada DCS: embedded Raft</name>
  <description>DCS embedded in the agents, built on SOFAJRaft; needs no external service</description>

  <properties>
    <module.name>io.tamada.dcs.raft</module.name>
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
    <dependency>
      <groupId>com.alipay.sofa</groupId>
      <artifactId>jraft-core</artifactId>
      <exclusions>
        <!-- SOFAJRaft's transport and its dependencies. This module has its own, smaller transport. -->
        <exclusion>
          <groupId>com.alipay.sofa</groupId>
          <artifactId>bolt</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.alipay.sofa</groupId>
          <artifactId>hessian</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>netty-all</artifactId>
        </exclusion>
        <!-- SOFAJRaft's log storage, 61 MB with its native libraries. This module keeps the log in plain files. -->
        <exclusion>
          <groupId>org.rocksdb</groupId>
          <artifactId>rocksdbjni</artifactId>
        </exclusion>
        <exclusion>
          <groupId>net.java.dev.jna</groupId>
          <artifactId>jna</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.ow2.asm</groupId>
          <artifactId>asm</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <!-- Reads the voter's configuration file. -->
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-configuration</artifactId>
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
