package io.ec2cluster.hosts;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Tests that boot hosts. They run under {@code -Pci}, as root. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Tag("ci")
@Tag("hosts")
@EnabledIfSystemProperty(
    named = "user.name",
    matches = "root",
    disabledReason = "only root may make the namespaces of test hosts")
@interface OnHosts {}
