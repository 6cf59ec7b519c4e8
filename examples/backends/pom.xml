<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Projects as users write them: the BOM, a node and backends. EmbeddedTest runs the jars that Maven resolves for each. -->
  <groupId>example</groupId>
  <artifactId>backends</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <name>Example: the dependencies of each backend</name>

  <modules>
    <module>etcd</module>
    <module>consul</module>
    <module>zookeeper</module>
    <module>kubernetes</module>
    <module>all</module>
    <module>spring-boot</module>
  </modules>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.tamada</groupId>
        <artifactId>tamada-bom</artifactId>
        <version>0.8.0</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <?m2e ignore?>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
