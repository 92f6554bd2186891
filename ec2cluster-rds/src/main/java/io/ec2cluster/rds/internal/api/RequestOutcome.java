package io.ec2cluster.rds.internal.api;

import com.google.common.collect.ImmutableMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.services.rds.model.RdsException;

/** The outcome of a request. */
public enum RequestOutcome {
  /** RDS carries it out. */
  ACCEPTED,
  /** The id is in use, by somebody else's instance or by the one that an earlier attempt made. */
  EXISTS,
  /** There is no such instance. */
  NOT_FOUND,
  /** There is no such snapshot. */
  NO_SNAPSHOT,
  /** The state of the instance, or of its source, forbids the request for now. */
  NOT_NOW,
  /** RDS does not offer what the settings ask for: a class for that engine, a zone, a port. */
  NOT_OFFERED,
  /** Any other failure. */
  FAILED;

  private static final String FAULT = "Fault";

  /** Some codes end with "Fault" in the API reference and not in the SDKs. */
  private static final Map<String, RequestOutcome> BY_CODE =
      ImmutableMap.of(
          "DBInstanceAlreadyExists", EXISTS,
          "DBInstanceNotFound", NOT_FOUND,
          "DBSnapshotNotFound", NO_SNAPSHOT,
          "InvalidDBInstanceState", NOT_NOW,
          "InvalidParameterCombination", NOT_OFFERED,
          "InvalidParameterValue", NOT_OFFERED);

  /**
   * The errors of a creation that can be due to its zone or class (API reference,
   * CreateDBInstanceReadReplica). RDS reports a lack of capacity by several of them.
   */
  private static final Set<String> OF_PLACEMENT =
      Set.of(
          "InsufficientDBInstanceCapacity",
          "InvalidVPCNetworkState",
          "InvalidSubnet",
          "DBSubnetGroupDoesNotCoverEnoughAZs",
          "NetworkTypeNotSupported",
          "StorageTypeNotSupported",
          "ProvisionedIopsNotAvailableInAZ");

  /** The outcome that an error of the service means. */
  public static RequestOutcome of(RdsException refused) {
    return BY_CODE.getOrDefault(code(refused), FAILED);
  }

  /** Whether RDS may accept the same replica in another zone or class. */
  static boolean dependsOnPlacement(RdsException refused) {
    return of(refused) == NOT_OFFERED || OF_PLACEMENT.contains(code(refused));
  }

  private static String code(RdsException refused) {
    String code =
        Optional.ofNullable(refused.awsErrorDetails()).map(AwsErrorDetails::errorCode).orElse("");
    return code.endsWith(FAULT) ? code.substring(0, code.length() - FAULT.length()) : code;
  }
}
