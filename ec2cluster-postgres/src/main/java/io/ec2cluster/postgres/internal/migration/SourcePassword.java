package io.ec2cluster.postgres.internal.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import io.ec2cluster.config.Secret;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.internal.format.PassFile;
import io.ec2cluster.postgres.internal.server.Server;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Keeps the source's password out of the data, and so out of backups and WAL. A replica that takes
 * over needs it to settle a switch, so the record has it encrypted with the members' password,
 * which no backup holds. This node also has it in a file beside the data, which outlasts a change
 * of that password.
 */
final class SourcePassword {
  private static final String PLAIN = "source.password";
  private static final String SEALED = "source.sealed-password";

  private static final int SALT_BYTES = 12;
  private static final int ITERATIONS = 10_000;
  private static final int KEY_BITS = 256;
  private static final int TAG_BITS = 128;

  private final Server server;

  SourcePassword(Server server) {
    this.server = server;
  }

  /** libpq's password file, for the subscriptions. */
  Path file() {
    Path data = server.data().path();
    return data.resolveSibling(data.getFileName() + ".ec2cluster-source-pgpass");
  }

  void writeFile(Endpoint login) {
    server.files().write(file(), login.passFile().text());
  }

  /** The fields to store. Without a password, they keep what another node may be able to read. */
  Map<String, String> seal(Migration migration) {
    Map<String, String> fields = new HashMap<>(migration.fields());
    String password = Objects.requireNonNullElse(fields.remove(PLAIN), "");
    if (!password.isEmpty()) {
      writeFile(migration.source());
      fields.put(SEALED, members().map(key -> encrypt(password, key)).orElse(""));
    }
    return fields;
  }

  /** The stored fields with the password, if it can be found. An earlier record has it as it is. */
  Map<String, String> unseal(Map<String, String> stored) {
    Map<String, String> fields = new HashMap<>(stored);
    if (stored.containsKey(SEALED) && !stored.containsKey(PLAIN)) {
      members()
          .flatMap(key -> decrypt(stored.getOrDefault(SEALED, ""), key))
          .or(this::inFile)
          .ifPresent(password -> fields.put(PLAIN, password));
    }
    return fields;
  }

  private Optional<String> inFile() {
    return PassFile.parse(OwnedFiles.read(file())).logins().stream()
        .findFirst()
        .map(login -> login.password().reveal());
  }

  private Optional<Secret> members() {
    return server.login().inUse().map(PassFile.Login::password);
  }

  /** The salt gives each text its own key, and is its nonce too. */
  private static String encrypt(String text, Secret key) {
    byte[] salt = new byte[SALT_BYTES];
    new SecureRandom().nextBytes(salt);
    try {
      byte[] sealed = cipher(Cipher.ENCRYPT_MODE, key, salt).doFinal(text.getBytes(UTF_8));
      return HexFormat.of().formatHex(Bytes.concat(salt, sealed));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this Java lacks AES or PBKDF2", missing);
    }
  }

  private static Optional<String> decrypt(String text, Secret key) {
    byte[] bytes = HexFormat.of().parseHex(text);
    if (bytes.length <= SALT_BYTES) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new String(
              cipher(Cipher.DECRYPT_MODE, key, Arrays.copyOf(bytes, SALT_BYTES))
                  .doFinal(bytes, SALT_BYTES, bytes.length - SALT_BYTES),
              UTF_8));
    } catch (GeneralSecurityException otherKey) {
      return Optional.empty();
    }
  }

  private static Cipher cipher(int mode, Secret password, byte[] salt)
      throws GeneralSecurityException {
    byte[] key =
        SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
            .generateSecret(
                new PBEKeySpec(password.reveal().toCharArray(), salt, ITERATIONS, KEY_BITS))
            .getEncoded();
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, salt));
    return cipher;
  }
}
