# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings. What a site changes stands in the environment; docs/how-to/voting-site.md lists it."""

from __future__ import annotations

import os
from pathlib import Path

HERE = Path(__file__).parent


def needed(name: str) -> str:
    """Return a setting that has no default."""
    if os.environ.get(name):
        return os.environ[name]
    raise SystemExit(f"The setting {name} is missing: docs/how-to/voting-site.md says what it is.")


TRIAL = "WITHOUT_TLS" in os.environ

# The elections, and who answers for them
ELECTIONS = [Path(folder) for folder in needed("ELECTIONS").split(os.pathsep)]
HOST = needed("HOST")
SUPPORT_PHONE = os.environ.get("SUPPORT_PHONE", "0 800 00 00 00")
SUPPORT_HOURS = os.environ.get("SUPPORT_HOURS", "9:00–18:00")
KIOSK = "KIOSK" in os.environ  # a shared machine at the workplace: nothing stays between two voters
OPENID = "" if KIOSK else os.environ.get("OPENID", "")  # identity provider; it would remember the last voter
OPENID_CLIENT = os.environ.get("OPENID_CLIENT", "voting-site")
OPENID_SECRET = os.environ.get("OPENID_SECRET", "")
OPENID_DISCOVERY = os.environ.get("OPENID_DISCOVERY", "")
OPENID_SCOPE = os.environ.get("OPENID_SCOPE", "openid")
OPENID_ACR = os.environ.get("OPENID_ACR", "")
OPENID_CLAIM = os.environ.get("OPENID_CLAIM", "sub")  # what the column openid of the accounts holds
OPENID_AUTH = os.environ.get("OPENID_AUTH", "client_secret_basic")
SEND_TEXT = os.environ.get("SEND_TEXT") or (
    "voting_site.accounts.sending.to_console" if TRIAL else needed("SEND_TEXT")
)

# Django
SECRET_KEY = needed("SECRET")
ALLOWED_HOSTS = [HOST.partition(":")[0]]
ROOT_URLCONF = "voting_site.urls"
INSTALLED_APPS = [
    "django.contrib.auth",
    "django.contrib.contenttypes",
    "django.contrib.sessions",
    "django_otp",
    "django_otp.plugins.otp_totp",
    "voting_site",
    "voting_site.accounts",
]
MIDDLEWARE = [
    "django.middleware.security.SecurityMiddleware",
    "voting_site.headers.headers",
    "django.contrib.sessions.middleware.SessionMiddleware",
    "django.middleware.locale.LocaleMiddleware",
    "django.middleware.common.CommonMiddleware",
    "django.middleware.csrf.CsrfViewMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
]
TEMPLATES = [
    {
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "DIRS": [HERE / "templates"],
        "APP_DIRS": True,
        "OPTIONS": {
            "builtins": ["django.templatetags.i18n", "voting_site.assets", "voting_site.hours"],
            "context_processors": [
                "django.template.context_processors.request",
                "django.template.context_processors.i18n",
                "django.contrib.auth.context_processors.auth",
                "voting_site.context.everywhere",
            ],
        },
    }
]
if "SITE_POSTGRESQL" in os.environ:  # a service of pg_service.conf
    from voting_site.postgresql import database_of

    database = database_of(os.environ["SITE_POSTGRESQL"])
else:
    Path(needed("SITE_DATABASE")).touch(mode=0o600)  # if it is new; accounts are nobody else's business
    database = {
        "ENGINE": "django.db.backends.sqlite3",
        "NAME": os.environ["SITE_DATABASE"],
        "OPTIONS": {
            "transaction_mode": "IMMEDIATE",
            "init_command": "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA secure_delete = ON",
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
SESSION_ENGINE = "voting_site.accounts.sessions"
SESSION_COOKIE_AGE = int(os.environ.get("SESSION_SECONDS", "600"))  # without a click
SESSION_SAVE_EVERY_REQUEST = True
SESSION_EXPIRE_AT_BROWSER_CLOSE = True
SESSION_COOKIE_SAMESITE = CSRF_COOKIE_SAMESITE = "Lax"  # who comes by a link elsewhere is still signed in
SESSION_COOKIE_SECURE = CSRF_COOKIE_SECURE = not TRIAL
if SESSION_COOKIE_SECURE:  # so that no other site of the same domain can plant them
    SESSION_COOKIE_NAME, CSRF_COOKIE_NAME = "__Host-sessionid", "__Host-csrftoken"
SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
SECURE_REFERRER_POLICY = "same-origin"
DATA_UPLOAD_MAX_MEMORY_SIZE = 1 << 16

LANGUAGE_CODE = "fr"
LANGUAGES = [("fr", "Français"), ("en", "English")]
LOCALE_PATHS = [HERE / "locale"]
TIME_ZONE = os.environ.get("TIME_ZONE", "Europe/Paris")
USE_TZ = True

EMAIL_BACKEND = os.environ.get("EMAIL_BACKEND", "django.core.mail.backends.smtp.EmailBackend")
EMAIL_HOST = os.environ.get("EMAIL_HOST", "127.0.0.1")
EMAIL_PORT = int(os.environ.get("EMAIL_PORT", "25"))
EMAIL_TIMEOUT = 10
DEFAULT_FROM_EMAIL = f"vote@{HOST.partition(':')[0]}"

LOGGING = {  # no traceback, no mail to administrators, no path: they may hold what a voter sent
    "version": 1,
    "disable_existing_loggers": False,
    "formatters": {"bare": {"()": "voting_site.logs.BareFormatter"}},
    "handlers": {"console": {"class": "logging.StreamHandler", "formatter": "bare"}},
    "root": {"handlers": ["console"], "level": "WARNING"},
    "loggers": {"django": {"handlers": ["console"], "level": "ERROR", "propagate": False}},
}
