package com.example.mariadb;

import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Setting;
import java.nio.file.Path;
import java.util.List;

public record MariaDbSettings(
    @Setting(value = "folder of the data", defaultValue = "/var/lib/mariadb-cluster")
        Path dataDirectory,
    @Setting(value = "port of the server", defaultValue = "3306") int port,
    @Setting(value = "user that root runs the server as", defaultValue = "mysql") String user,
    @Setting("file with the password by which the nodes reach each other") Path passwordFile,
    @Setting("further options of mariadbd") List<String> options) {
  public MariaDbSettings {
    if (port < 1 || port > 65535) {
      throw new InvalidSettingException("port", port + " is no port: expected 1 to 65535");
    }
    options = List.copyOf(options);
  }
}
