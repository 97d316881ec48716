<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.gamut</groupId>
    <artifactId>gamut</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>gamut-connector</artifactId>
  <description>Connection settings and idempotent bulk writes, for the Kafka and Spark connectors.</description>

  <properties>
    <java.release>${client.java.release}</java.release>
    <module.name>dev.gamut.connector</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.gamut</groupId>
      <artifactId>gamut-client</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>
</project>
