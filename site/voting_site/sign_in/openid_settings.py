# SPDX-License-Identifier: GPL-3.0-or-later
"""Django's settings for the OpenID provider, and the profiles that supply their defaults."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, Final

from evote.cli.terminal.i18n import translated
from voting_site.configuration import Configuration, SettingError
from voting_site.sign_in.openid_certificate import ClientCertificate

Claims = Mapping[str, Any]
TLS_CLIENT_AUTH: Final = "tls_client_auth"


def _is_true(claim: object) -> bool:
    return claim in (True, "true", "1")  # some providers send booleans as strings


def _email_verified(claims: Claims) -> bool | None:
    return _is_true(claims["email_verified"]) if "email_verified" in claims else None


def _entra_email_verified(claims: Claims) -> bool:
    """Entra ID lets a guest's own directory choose any address; `xms_edov` says that it owns the domain."""
    return _is_true(claims.get("xms_edov"))


def _google_email_verified(claims: Claims) -> bool:
    """An address outside Gmail and Workspace (`hd`) stays verified at Google after it has passed to somebody else."""
    hosted = claims.get("hd") or str(claims.get("email")).lower().endswith("@gmail.com")
    return bool(hosted and _email_verified(claims))


@dataclass(frozen=True)
class Profile:
    """What one kind of provider needs. The attributes up to `auth` are defaults of the settings.

    Attributes:
        parameters: Added to the authorization request.
        pkce: Whether the provider accepts a PKCE challenge.
        reauthenticates: Whether it can be made to authenticate a user who already has a session. If not, the site
            also sends its own sign-in code.
        issuer_aliases: Other values of `iss` in its ID tokens.
        email_verified: Whether the claim `email` is the user's own address; None if the provider does not say.
    """

    issuer: str = ""
    name: str = ""
    discovery: str = "openid-configuration"
    scope: str = "openid"
    acr: str = ""
    claim: str = "sub"
    auth: str = "client_secret_basic"
    parameters: Mapping[str, str] = field(default_factory=lambda: {"prompt": "login", "max_age": "0"})
    pkce: bool = True
    reauthenticates: bool = True
    issuer_aliases: tuple[str, ...] = ()
    email_verified: Callable[[Claims], bool | None] = _email_verified


PROFILES: Final = {
    "": Profile(),
    "entra-id": Profile(
        name="Microsoft",
        scope="openid profile",  # without `profile` there is no `oid`
        claim="oid",  # `sub` differs for each application, so no export of the directory has it
        auth="client_secret_post",
        parameters={"prompt": "login"},  # `max_age` would also shorten the life of its tokens
        email_verified=_entra_email_verified,
    ),
    "google": Profile(
        issuer="https://accounts.google.com",
        name="Google",
        scope="openid email",
        parameters={"prompt": "select_account"},
        reauthenticates=False,
        issuer_aliases=("accounts.google.com",),
        email_verified=_google_email_verified,
    ),
    "keycloak": Profile(),
    "proconnect": Profile(
        issuer="https://auth.agentconnect.gouv.fr/api/v2",
        name="ProConnect",
        scope="openid email",
        claim="email",
        auth="client_secret_post",
        parameters={"prompt": "login"},  # it refuses parameters that it does not list: `max_age`, and PKCE's
        pkce=False,
        reauthenticates=False,  # it may ignore `prompt`, and dates a reused sign-in as new
    ),
    "pro-sante-connect": Profile(
        issuer="https://auth.esw.esante.gouv.fr/auth/realms/esante-wallet",
        name="Pro Santé Connect",
        discovery="wallet-openid-configuration",
        scope="openid scope_all",
        acr="eidas1",
        claim="SubjectNameID",
        auth="client_secret_post",
    ),
}


def openid_settings(config: Configuration) -> dict[str, Any]:
    """Return the settings by name; raise SettingError if the profile is unknown or a setting is missing."""
    chosen = config.choice("OPENID_PROFILE", *PROFILES)
    profile = PROFILES[chosen]
    issuer = config.text("OPENID", profile.issuer)
    if chosen and not issuer:
        raise SettingError(
            translated("The profile {chosen} needs the setting OPENID: see docs/providers.md.", chosen=chosen)
        )
    issuer_in_use = "" if config.switch("KIOSK") else issuer  # a provider would remember the last voter
    certificate = _client_certificate(config) if issuer_in_use else None
    defaults = {
        "OPENID_CLIENT": "voting-site",
        "OPENID_SECRET": "",
        "OPENID_NAME": profile.name,
        "OPENID_DISCOVERY": f"{issuer.rstrip('/')}/.well-known/{profile.discovery}",
        "OPENID_SCOPE": profile.scope,
        "OPENID_ACR": profile.acr,
        "OPENID_CLAIM": profile.claim,
        "OPENID_AUTH": TLS_CLIENT_AUTH if certificate else profile.auth,
    }
    return {name: config.text(name, default) for name, default in defaults.items()} | {
        "OPENID": issuer_in_use,
        "OPENID_CERTIFICATE": certificate,
        "OPENID_PROFILE": chosen,
        "PRO_SANTE_CONNECT": chosen == "pro-sante-connect",
    }


def _client_certificate(config: Configuration) -> ClientCertificate | None:
    if file := config.text("OPENID_CERTIFICATE"):
        return ClientCertificate(config.path(file), config.path(config.text("OPENID_KEY", file)))
    if config.has("OPENID_KEY") or config.text("OPENID_AUTH") == TLS_CLIENT_AUTH:
        raise SettingError(
            translated(
                "The setting {name} is missing: docs/{guide}.md describes it.",
                name="OPENID_CERTIFICATE",
                guide="providers",
            )
        )
    return None
