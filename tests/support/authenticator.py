# SPDX-License-Identifier: GPL-3.0-or-later
"""A device that holds one passkey, and answers as a browser's WebAuthn does."""

from __future__ import annotations

import hashlib
import json
import secrets
from dataclasses import dataclass, field

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from fido2.cose import ES256
from fido2.utils import websafe_encode
from fido2.webauthn import AttestationObject, AttestedCredentialData, AuthenticatorData, CollectedClientData

FLAG = AuthenticatorData.FLAG


@dataclass
class Authenticator:
    """One passkey.

    Attributes:
        origin: The site that the browser says it shows.
        unlocked: Whether it has verified its user.
        uses: Its signature counter.
        step: What each signature adds to it; most devices add nothing.
    """

    origin: str
    unlocked: bool = True
    uses: int = 0
    step: int = 1
    name: bytes = field(default_factory=lambda: secrets.token_bytes(16))
    key: ec.EllipticCurvePrivateKey = field(default_factory=lambda: ec.generate_private_key(ec.SECP256R1()))

    def create(self, options: dict) -> str:
        public = ES256.from_cryptography_key(self.key.public_key())
        data = self._data(options["rp"]["id"], AttestedCredentialData.create(bytes(16), self.name, public))
        client = CollectedClientData.create("webauthn.create", options["challenge"], self.origin)
        return self._answer(
            clientDataJSON=client, attestationObject=AttestationObject.create("none", data, {})
        )

    def get(self, options: dict) -> str:
        self.uses += self.step
        data = self._data(options["rpId"])
        client = CollectedClientData.create("webauthn.get", options["challenge"], self.origin)
        signature = self.key.sign(data + client.hash, ec.ECDSA(hashes.SHA256()))
        return self._answer(clientDataJSON=client, authenticatorData=data, signature=signature)

    def _data(self, site: str, credential: bytes = b"") -> AuthenticatorData:
        flags = FLAG.UP | (FLAG.UV if self.unlocked else 0) | (FLAG.AT if credential else 0)
        return AuthenticatorData.create(hashlib.sha256(site.encode()).digest(), flags, self.uses, credential)

    def _answer(self, **parts: bytes) -> str:
        name, response = websafe_encode(self.name), {key: websafe_encode(one) for key, one in parts.items()}
        return json.dumps({"id": name, "rawId": name, "type": "public-key", "response": response})
