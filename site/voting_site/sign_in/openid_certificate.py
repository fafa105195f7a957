# SPDX-License-Identifier: GPL-3.0-or-later
"""The TLS client certificate that the site presents to the OpenID provider (RFC 8705)."""

from __future__ import annotations

import ssl
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

from cryptography import x509

from evote.cli.terminal.i18n import translated
from voting_site.configuration import SettingError


@dataclass(frozen=True)
class ClientCertificate:
    """The PEM files of a certificate with its chain, and of its private key. They may be one file.

    Loading the settings does not read them, so that a lost certificate stops no backup or restore.
    """

    file: Path
    key_file: Path

    def validity(self) -> tuple[bool, str]:
        """Return whether the certificate is valid now, and a sentence that says until when, or why not.

        Raises:
            SettingError: The files cannot be used.
        """
        certificate, now = self._load(), datetime.now(UTC)
        start, end = certificate.not_valid_before_utc, certificate.not_valid_after_utc
        if now < start:
            return False, translated("OPENID_CERTIFICATE is not valid before {time}.", time=_in_utc(start))
        if now > end:
            return False, translated("OPENID_CERTIFICATE expired on {time}: renew it.", time=_in_utc(end))
        return True, translated("OPENID_CERTIFICATE expires on {time}.", time=_in_utc(end))

    def _load(self) -> x509.Certificate:
        pem = _read("OPENID_CERTIFICATE", self.file)
        _read("OPENID_KEY", self.key_file)
        try:
            certificate = x509.load_pem_x509_certificates(pem)[0]
        except ValueError:
            raise SettingError(
                translated("OPENID_CERTIFICATE: {file} holds no certificate in PEM format.", file=self.file)
            ) from None
        try:
            # Without a password, OpenSSL would wait for one at the terminal.
            ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_cert_chain(self.file, self.key_file, password="")
        except ssl.SSLError:
            raise SettingError(
                translated(
                    "OPENID_KEY must name the private key of OPENID_CERTIFICATE, in PEM format and without a "
                    "password, and {file} holds no such key.",
                    file=self.key_file,
                )
            ) from None
        return certificate


def _read(setting: str, file: Path) -> bytes:
    try:
        return file.read_bytes()
    except OSError as error:
        raise SettingError(
            translated(
                "{setting}: {file} cannot be read: {reason}.",
                setting=setting,
                file=file,
                reason=error.strerror,
            )
        ) from None


def _in_utc(moment: datetime) -> str:
    return f"{moment:%Y-%m-%d %H:%M} UTC"
