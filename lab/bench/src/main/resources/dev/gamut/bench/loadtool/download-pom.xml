<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>gamut.peer</groupId>
  <artifactId>download</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>@GROUP@</groupId>
      <artifactId>@ARTIFACT@</artifactId>
      <version>@VERSION@</version>
    </dependency>
  </dependencies>
</project>
