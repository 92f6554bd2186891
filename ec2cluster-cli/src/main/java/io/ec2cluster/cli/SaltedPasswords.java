package io.ec2cluster.cli;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.ec2cluster.internal.os.text.Sha256;
import io.ec2cluster.spi.Service;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.SecretKeyFactorySpi;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Remembers the salted passwords of SCRAM logins, as RFC 5802, section 5.1, allows a client to.
 * Deriving one costs more than all the rest of a login, and pgjdbc asks Java for it each time
 * (source, {@code CryptoUtil.hi}). Java's own provider still does the deriving.
 */
final class SaltedPasswords extends Provider {
  static final String ALGORITHM = "PBKDF2WithHmacSHA256";

  private static final long serialVersionUID = 1;
  private static final int MOST = 100;

  SaltedPasswords(Provider deriving) {
    super("ec2cluster", "1", "remembers salted passwords");
    Cache<String, SecretKey> known =
        CacheBuilder.newBuilder().maximumSize(MOST).expireAfterAccess(Duration.ofHours(1)).build();
    putService(
        new Service(
            this, "SecretKeyFactory", ALGORITHM, Factory.class.getName(), List.of(), Map.of()) {
          @Override
          public Object newInstance(Object none) throws NoSuchAlgorithmException {
            return new Factory(SecretKeyFactory.getInstance(ALGORITHM, deriving), known);
          }
        });
  }

  /**
   * For the agent's own process. A Java that prefers another provider, as for FIPS, is left alone.
   */
  static void install() {
    try {
      Provider usual = SecretKeyFactory.getInstance(ALGORITHM).getProvider();
      if (usual.getName().equals("SunJCE")) {
        Security.insertProviderAt(
            new SaltedPasswords(usual), List.of(Security.getProviders()).indexOf(usual) + 1);
      }
    } catch (NoSuchAlgorithmException forTheLogin) {
      // A login that needs it reports that.
    }
  }

  private static final class Factory extends SecretKeyFactorySpi {
    private final SecretKeyFactory deriving;
    private final Cache<String, SecretKey> known;

    Factory(SecretKeyFactory deriving, Cache<String, SecretKey> known) {
      this.deriving = deriving;
      this.known = known;
    }

    @Override
    protected SecretKey engineGenerateSecret(KeySpec spec) throws InvalidKeySpecException {
      if (!(spec instanceof PBEKeySpec given)) {
        return deriving.generateSecret(spec);
      }
      String input =
          Sha256.of(
              List.of(
                      given.getIterationCount(),
                      given.getKeyLength(),
                      Arrays.toString(given.getSalt()),
                      new String(given.getPassword()))
                  .toString());
      SecretKey key = known.getIfPresent(input);
      if (key == null) {
        key = new SecretKeySpec(deriving.generateSecret(spec).getEncoded(), ALGORITHM);
        known.put(input, key);
      }
      return key;
    }

    @Override
    protected KeySpec engineGetKeySpec(SecretKey key, Class<?> type)
        throws InvalidKeySpecException {
      return deriving.getKeySpec(key, type);
    }

    @Override
    protected SecretKey engineTranslateKey(SecretKey key) throws InvalidKeyException {
      return deriving.translateKey(key);
    }
  }
}
