<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: an importing project must get these versions and no others. -->
  <groupId>io.tamada</groupId>
  <artifactId>tamada-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Tamada BOM</name>
  <description>The versions of all published Tamada artifacts</description>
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
  <scm>
    <url>${home.url}</url>
    <connection>scm:git:${home.url}.git</connection>
  </scm>

  <properties>
    <!-- As in the root POM. -->
    <home.url>https://tamada.invalid</home.url>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-ha-core</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-dcs-support</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-configuration</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-testkit</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-pg-manager</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-dcs-raft</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-dcs-etcd</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-dcs-zookeeper</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-dcs-consul</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-dcs-kubernetes</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-rest-api</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-citus</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-testkit-cluster</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-agent-cli</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-ctl-cli</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-simulator</artifactId>
        <version>0.1.0-SNAPSHOT</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <!-- What an old Maven takes by itself doesn't understand the same options. -->
      <plugin>
        <artifactId>maven-deploy-plugin</artifactId>
        <version>3.2.0</version>
      </plugin>
    </plugins>
  </build>
</project>
