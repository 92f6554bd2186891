<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ec2cluster</groupId>
    <artifactId>ec2cluster-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ec2cluster-junit</artifactId>
  <name>ec2cluster-junit</name>
  <description>A JUnit extension that runs a real cluster of Postgres or Redis</description>

  <properties>
    <module.name>io.ec2cluster.junit</module.name>
    <top.directory>${project.basedir}/../..</top.directory>
    <maven.test.skip>false</maven.test.skip>
    <skipTests>${maven.test.skip}</skipTests>
    <invoker.skip>${skipTests}</invoker.skip>
    <runnable-jar.file>${project.basedir}/../target/ec2cluster.jar</runnable-jar.file>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <!-- Built first, because this jar holds the runnable one. -->
      <groupId>io.ec2cluster</groupId>
      <artifactId>ec2cluster-cli</artifactId>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- These three for the example projects. -->
      <groupId>io.ec2cluster</groupId>
      <artifactId>ec2cluster-jdbc</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.ec2cluster</groupId>
      <artifactId>ec2cluster-elections</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.ec2cluster</groupId>
      <artifactId>ec2cluster-bom</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The program is a resource, so that none of its libraries gets onto an application's class path. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>program</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="folder" value="${project.build.outputDirectory}/io/ec2cluster/junit"/>
                <copy file="${runnable-jar.file}" tofile="${folder}/ec2cluster.jar"/>
                <copy file="../bin/ec2cluster" todir="${folder}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <compress>false</compress>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>libraries</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <profile>
      <id>ci</id>
      <build>
        <plugins>
          <plugin>
            <!-- The example projects that need what is built after the command line. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-invoker-plugin</artifactId>
            <executions>
              <execution>
                <id>applications</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>install</goal>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <projectsDirectory>../src/it</projectsDirectory>
                  <pomIncludes>
                    <pomInclude>modules/pom.xml</pomInclude>
                    <pomInclude>spring/pom.xml</pomInclude>
                  </pomIncludes>
                  <cloneProjectsTo>${project.build.directory}/it</cloneProjectsTo>
                  <localRepositoryPath>${project.basedir}/../target/it-repository</localRepositoryPath>
                  <settingsFile>../src/it/settings.xml</settingsFile>
                  <scope>test</scope>
                  <streamLogs>false</streamLogs>
                  <streamLogsOnFailures>true</streamLogsOnFailures>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
