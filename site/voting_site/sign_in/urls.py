# SPDX-License-Identifier: GPL-3.0-or-later
"""URL patterns for signing in and out, identifier recovery and the voter's profile."""

from __future__ import annotations

from django.urls import path

from voting_site.sign_in import openid, passkeys, recovery, views

urlpatterns = [
    path("sign-in/", views.sign_in, name="sign-in"),
    path("sign-in/code/", views.enter_code, name="code"),
    path("sign-in/link/", views.redeem_link, name="sign-in-link"),
    path("sign-in/openid/", openid.begin, name="openid"),
    path("sign-in/openid/back/", openid.callback, name="openid-back"),
    path("sign-in/openid/number/", views.enter_number, name="openid-number"),
    path("recover/", recovery.recover, name="recover"),
    path("sign-out/", views.sign_out, name="sign-out"),
    path("signed-out/", views.signed_out, name="signed-out"),
    path("sign-in/passkey/", passkeys.sign_in, name="passkey"),
    path("sign-in/passkey/options/", passkeys.request_options),
    path("profile/passkeys/", passkeys.add, name="add-passkey"),
    path("profile/passkeys/options/", passkeys.creation_options),
    path("profile/passkeys/remove/", passkeys.remove, name="remove-passkeys"),
    path("profile/", views.profile, name="profile"),
]
