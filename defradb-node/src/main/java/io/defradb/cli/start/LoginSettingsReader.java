package io.defradb.cli.start;

import io.defradb.cli.command.CommandException;
import io.defradb.cli.config.Setting;
import io.defradb.cli.config.Settings;
import io.defradb.http.audit.AuditSettings;
import io.defradb.http.login.LoginSettings;
import io.defradb.http.login.OidcSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Validates and converts the settings of logins and of the audit log. */
final class LoginSettingsReader {
  private LoginSettingsReader() {}

  static LoginSettings logins(Settings settings) {
    return new LoginSettings(
        settings.isOn(Setting.REQUIRE_AUTH),
        settings.tokenLifetimeMax(),
        oidc(settings),
        settings.path(Setting.TLS_CLIENT_CA),
        NodeConfigs.names(settings, Setting.TRUSTED_PROXIES),
        settings.isOn(Setting.ALLOW_ANONYMOUS),
        settings.administratorKey().orElse(null));
  }

  private static @Nullable OidcSettings oidc(Settings settings) {
    String issuer = settings.text(Setting.OIDC_ISSUER);
    String audience = settings.text(Setting.OIDC_AUDIENCE);
    return issuer.isEmpty() && audience.isEmpty()
        ? null
        : new OidcSettings(
            issuer,
            audience,
            settings.text(Setting.OIDC_USER_CLAIM),
            settings.text(Setting.OIDC_ROLES_CLAIM),
            settings.path(Setting.OIDC_CA_FILE));
  }

  static @Nullable AuditSettings audit(Settings settings) {
    Path file = settings.path(Setting.AUDIT_LOG);
    String level = settings.text(Setting.AUDIT_LEVEL);
    if (!List.of("admin", "write", "read").contains(level)) {
      throw new CommandException("audit-level must be admin, write or read. Level: " + level);
    }
    if (file == null && !level.equals(Setting.AUDIT_LEVEL.initial())) {
      throw new CommandException("audit-level needs audit-log");
    }
    return file == null
        ? null
        : new AuditSettings(file, AuditSettings.Level.valueOf(level.toUpperCase(Locale.ROOT)));
  }
}
