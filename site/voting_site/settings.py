# SPDX-License-Identifier: GPL-3.0-or-later
"""Django's settings, derived from the organiser's configuration (see deployment/settings.toml)."""

from __future__ import annotations

import os
import sys
from pathlib import Path

from evote.cli.terminal.i18n import translated
from evote.errors import ParameterError
from evote.languages import zone_by_name
from evote.office.remote.host_key import HostKey
from evote.standby import SharedFolder
from evote.web._hosting.screens import theme_colour_contrast
from evote.web._hosting.screens.page_locale import set_default_locale
from evote.web._hosting.trial_hosts import is_localhost
from voting_site.backup.folders import backup_folders
from voting_site.configuration import PAGE_SETTINGS_FILE, Configuration, SettingError
from voting_site.presentation.django_locale import DjangoLocale
from voting_site.providers.settings import provider_settings
from voting_site.reply_address import reply_address
from voting_site.serving.exception_log_redaction import LOGGING  # noqa: F401 - a setting
from voting_site.sign_in.openid_settings import openid_settings

HERE = Path(__file__).parent
config = Configuration()
WITHOUT_TLS = config.switch("WITHOUT_TLS")
page_settings = config.path(PAGE_SETTINGS_FILE)
SITE_SETTINGS_FILE = page_settings if config.folder and page_settings.exists() else None
SHARED = SharedFolder.find(config.folder)
LEASE_SECONDS = config.number("LEASE_SECONDS", 10)

# Elections, host and support contacts
DESK = config.path(config.text("DESK")).absolute() if config.text("DESK") else None
DESK_BACKEND = "voting_site.desk.hosted.backend.HostedBackend"
DESK_IS_READY = "voting_site.desk.hosted.election.is_ready_for_voters"  # mailings ask it before inviting
ELECTIONS = [config.path(one) for one in config.texts("ELECTIONS", os.pathsep)]  # the vote at the root
if not (ELECTIONS or DESK):
    config.required("ELECTIONS")
SPARE, BACKUP_TO = backup_folders(config, [DESK, *ELECTIONS])
BACKUPS = config.choice("BACKUPS", "", "none")
HOST = config.required("HOST")
SITE_ADDRESS = f"{'http' if WITHOUT_TLS else 'https'}://{HOST}"
try:  # from the environment only, since the settings lie in the folder that it protects
    HOST_KEY = HostKey.of(is_optional=is_localhost(SITE_ADDRESS))
except ParameterError as error:
    raise SettingError(translated(error.phrase)) from None
try:
    SUPPORT_EMAIL = config.text("SUPPORT_EMAIL") and reply_address(config.text("SUPPORT_EMAIL"))
except ValueError:
    raise SettingError(translated("The setting SUPPORT_EMAIL must be one email address.")) from None
SUPPORT_PHONE = config.text("SUPPORT_PHONE")
SUPPORT_HOURS = config.text("SUPPORT_HOURS")
PROOFS_AT_ONCE = config.number("PROOFS_AT_ONCE", 2)
CHECK_MINUTES = config.number("CHECK_MINUTES", 60, least=0)
ALERTS_TO = config.texts("ALERTS_TO", ",")
if config.text("EVOTE_CONNECTIONS"):
    os.environ["EVOTE_CONNECTIONS"] = config.text("EVOTE_CONNECTIONS")  # the library reads it there

# Appearance
ORGANISER = config.text("ORGANISER")
SITE_NAME = config.text("SITE_NAME")
NUMBER_NAME = config.text("NUMBER_NAME")
PAGES = config.path(config.text("PAGES")) if config.text("PAGES") else None
ACCESSIBILITY = config.choice("ACCESSIBILITY", "", "none", "partial", "full")
EMBLEM = config.path(config.text("EMBLEM")) if config.text("EMBLEM") else None
if EMBLEM and not (EMBLEM.is_file() and EMBLEM.suffix.lower() in (".svg", ".png", ".jpg", ".jpeg")):
    raise SettingError(
        translated(
            "The setting EMBLEM must name an SVG, PNG or JPEG file, and {emblem} is not one.", emblem=EMBLEM
        )
    )
try:
    ACCENT = theme_colour_contrast.parse_accent(config.text("ACCENT", theme_colour_contrast.DEFAULT))
except ValueError as error:
    raise SettingError(translated("The setting ACCENT: {error}.", error=error)) from None

# Signing in
KIOSK = config.switch("KIOSK")  # a shared machine at the workplace: nothing stays between two voters
globals().update(openid_settings(config) | provider_settings(config))
if config.folder:
    sys.path.append(str(config.folder))  # the function that sends text messages may be there

# Django
SECRET_KEY = config.required("SECRET")
ALLOWED_HOSTS = [HOST.partition(":")[0]]
ROOT_URLCONF = "voting_site.urls"
INSTALLED_APPS = [
    "django.contrib.auth",
    "django.contrib.contenttypes",
    "django.contrib.sessions",
    "django.forms",
    "django_otp",
    "django_otp.plugins.otp_totp",
    "voting_site",
    "voting_site.accounts",
    "voting_site.outbox",
]
MIDDLEWARE = [
    "django.middleware.security.SecurityMiddleware",
    "voting_site.vote_routing.select_vote",
    "voting_site.serving.page_compression.PageCompression",
    "voting_site.serving.middleware.headers_and_preferences",
    "voting_site.sign_in.session_middleware.SessionMiddleware",
    "voting_site.serving.middleware.select_language",
    "django.middleware.common.CommonMiddleware",
    "django.middleware.csrf.CsrfViewMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
    "voting_site.vote_routing.require_vote",
]
TEMPLATES = [
    {
        "BACKEND": "voting_site.presentation.template_backend.PageTemplates",
        "NAME": "django",
        "DIRS": [HERE / "templates"],
        "APP_DIRS": True,
        "OPTIONS": {
            "builtins": [
                "django.templatetags.i18n",
                "voting_site.presentation.cached_tags",
                "voting_site.presentation.public_fragments",
                "voting_site.presentation.asset_tags",
                "voting_site.presentation.screen_tags",
            ],
            "libraries": {"desk": "voting_site.desk.rendering"},
            "context_processors": [
                "django.template.context_processors.request",
                "django.template.context_processors.i18n",
                "django.contrib.auth.context_processors.auth",
                "voting_site.presentation.page_context.base_context",
                "voting_site.sign_in.requirements.page_context",
                "voting_site.sign_in.ballot_status_after_sign_out.page_context",
            ],
        },
    }
]
FORM_RENDERER = "voting_site.sign_in.forms.Renderer"
SITE_POSTGRESQL = config.text("SITE_POSTGRESQL")  # a service of pg_service.conf
if SHARED or SITE_POSTGRESQL:
    from voting_site.postgresql_settings import database_settings

    database = database_settings(SHARED or SITE_POSTGRESQL)
else:
    from voting_site import sqlite_checkpoints

    file = config.path(config.required("SITE_DATABASE"))
    try:
        file.touch(mode=0o600)  # if it is new; other users must not read the accounts
    except OSError as error:
        raise SettingError(
            translated(
                "The setting SITE_DATABASE: {file} cannot be written ({reason}).",
                file=file,
                reason=error.strerror,
            )
        ) from None
    database = {
        "ENGINE": "django.db.backends.sqlite3",
        "NAME": str(file),
        "OPTIONS": {
            "transaction_mode": "IMMEDIATE",
            "init_command": sqlite_checkpoints.PRAGMAS,
        },
    }
DATABASES = {"default": database}  # of the site
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"

LOGIN_URL = "sign-in"
OTP_TOTP_ISSUER = HOST
AUTH_PASSWORD_VALIDATORS = [  # of officers; voters have no password
    {"NAME": "django.contrib.auth.password_validation.MinimumLengthValidator", "OPTIONS": {"min_length": 12}},
    {"NAME": "django.contrib.auth.password_validation.CommonPasswordValidator"},
]
SESSION_ENGINE = "voting_site.sign_in.sessions"
SESSION_COOKIE_AGE = config.number("SESSION_SECONDS", 600)  # idle timeout
SESSION_SAVE_EVERY_REQUEST = True
SESSION_EXPIRE_AT_BROWSER_CLOSE = True
SESSION_COOKIE_SAMESITE = CSRF_COOKIE_SAMESITE = "Lax"  # a link from another site keeps the session
SESSION_COOKIE_SECURE = CSRF_COOKIE_SECURE = not WITHOUT_TLS
if SESSION_COOKIE_SECURE:  # so that no other site of the same domain can plant them
    SESSION_COOKIE_NAME, CSRF_COOKIE_NAME = "__Host-sessionid", "__Host-csrftoken"
SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
SECURE_REFERRER_POLICY = "same-origin"
DATA_UPLOAD_MAX_MEMORY_SIZE = 1 << (20 if DESK else 16)
DATA_UPLOAD_MAX_NUMBER_FIELDS = 10_000 if DESK else 1000
DATA_UPLOAD_MAX_NUMBER_FILES = 1000 if DESK else 100
FILE_UPLOAD_MAX_MEMORY_SIZE = 1 << 20  # a proof of attendance; anything larger is dropped
FILE_UPLOAD_HANDLERS = ["django.core.files.uploadhandler.MemoryFileUploadHandler"]

LANGUAGE_CODE = "fr"
LANGUAGES = [("fr", "Français"), ("en", "English")]
LOCALE_PATHS = [HERE / "locale"]
VOTER_LANGUAGES = [code.lower() for code in config.texts("VOTER_LANGUAGES", ",")]
installed = {"en", *(path.name for path in LOCALE_PATHS[0].iterdir())}
if not installed.issuperset(VOTER_LANGUAGES):
    raise SettingError(
        translated(
            "The setting VOTER_LANGUAGES takes any of: {choices}.", choices=", ".join(sorted(installed))
        )
    )
try:
    TIME_ZONE = zone_by_name(config.text("TIME_ZONE", "Europe/Paris")).key
except ParameterError as error:
    raise SettingError(translated("The setting TIME_ZONE: {error}", error=error)) from None
USE_TZ = True
set_default_locale(DjangoLocale())
