<?xml version="1.0" encoding="UTF-8"?>
<component xmlns="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0 https://maven.apache.org/xsd/assembly-component-2.2.0.xsd">
  <fileSets>
    <fileSet>
      <directory>src/main/dist</directory>
      <outputDirectory />
      <includes>
        <include>bin/*</include>
        <include>compat/*</include>
        <include>integrations/tamada-*</include>
      </includes>
      <fileMode>0755</fileMode>
    </fileSet>
    <fileSet>
      <directory>src/main/dist</directory>
      <outputDirectory />
      <excludes>
        <exclude>bin/*</exclude>
        <exclude>compat/*</exclude>
        <exclude>integrations/tamada-*</exclude>
      </excludes>
      <fileMode>0644</fileMode>
    </fileSet>
    <fileSet>
      <directory>../docs</directory>
      <outputDirectory>docs</outputDirectory>
      <fileMode>0644</fileMode>
    </fileSet>
    <fileSet>
      <directory>target/licenses</directory>
      <outputDirectory>licenses</outputDirectory>
      <includes>
        <include>**/*LICENSE*</include>
        <include>**/*NOTICE*</include>
      </includes>
      <fileMode>0644</fileMode>
    </fileSet>
    <!-- Missing in a build without the lease guard. -->
    <fileSet>
      <directory>../pg-manager/target/native</directory>
      <outputDirectory>libexec</outputDirectory>
      <includes>
        <include>lease-guard</include>
      </includes>
      <fileMode>0755</fileMode>
    </fileSet>
  </fileSets>
  <files>
    <file>
      <source>../LICENSE</source>
      <outputDirectory />
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>target/THIRD-PARTY.txt</source>
      <outputDirectory />
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>../README.md</source>
      <outputDirectory />
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>../CHANGELOG.md</source>
      <outputDirectory />
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>../CONTRIBUTING.md</source>
      <outputDirectory />
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>../SECURITY.md</source>
      <outputDirectory />
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>target/class-path</source>
      <outputDirectory>libexec/class-path</outputDirectory>
      <destName>all</destName>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>../dcs-raft/target/class-path</source>
      <outputDirectory>libexec/class-path</outputDirectory>
      <destName>raft</destName>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>../dcs-etcd/target/class-path</source>
      <outputDirectory>libexec/class-path</outputDirectory>
      <destName>etcd</destName>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>../dcs-consul/target/class-path</source>
      <outputDirectory>libexec/class-path</outputDirectory>
      <destName>consul</destName>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>../dcs-zookeeper/target/class-path</source>
      <outputDirectory>libexec/class-path</outputDirectory>
      <destName>zookeeper</destName>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>../dcs-kubernetes/target/class-path</source>
      <outputDirectory>libexec/class-path</outputDirectory>
      <destName>kubernetes</destName>
      <fileMode>0644</fileMode>
    </file>
  </files>
  <dependencySets>
    <!-- Separate jars, not a merged one: service files do not collide, and a startup cache can be built for exactly this list. -->
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <fileMode>0644</fileMode>
    </dependencySet>
  </dependencySets>
</component>
