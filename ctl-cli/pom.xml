<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tamada</groupId>
    <artifactId>tamada-parent</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>tamada-ctl-cli</artifactId>

  <name>Tamada control CLI</name>
  <description>tamadactl, the command-line tool for managing clusters</description>

  <properties>
    <module.name>io.tamada.ctl</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-client</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.java-diff-utils</groupId>
      <artifactId>java-diff-utils</artifactId>
    </dependency>
    <!-- Backends are found by ServiceLoader, and users of this artifact choose theirs. -->
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-dcs-raft</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-dcs-etcd</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-dcs-zookeeper</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-dcs-consul</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-dcs-kubernetes</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The JDBC driver for `query` and `chaos`. -->
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- Routes the SLF4J output of libraries to java.util.logging. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.tamada</groupId>
      <artifactId>tamada-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- For `java -jar` in the distribution's lib directory. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>io.tamada.ctl.CtlMain</mainClass>
              <addClasspath>true</addClasspath>
            </manifest>
            <manifestEntries>
              <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
