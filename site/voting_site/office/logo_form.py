# SPDX-License-Identifier: GPL-3.0-or-later
"""The logo on the settings page. It is redrawn as a small PNG, so voters get no large file, script or metadata."""

from __future__ import annotations

import hashlib
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Final

from django import forms
from django.utils.translation import gettext_lazy as _

from evote.frontend.files import remove_file, write_durably
from voting_site import site_settings
from voting_site.form_validation import FormError, read_upload

_MAX_BYTES: Final = 5 << 20
# Twice the header's 88 by 40 pixels, for dense screens.
_LAYOUT: Final = """
#set page(width: auto, height: auto, margin: 0pt, fill: none)
#context {
  let data = read("logo", encoding: none)
  let size = measure(image(data))
  image(data, width: calc.min(176pt, 80pt * (size.width / size.height)))
}
"""


class LogoForm(forms.Form):
    """Uploads or removes the organisation's logo."""

    logo = forms.FileField(
        label=_("Logo (optional)"),
        help_text=_("A PNG, JPEG or SVG file. Voters see it beside the name."),
        required=False,
        widget=forms.FileInput({"accept": ".png,.jpg,.jpeg,.svg"}),
    )
    remove_logo = forms.BooleanField(label=_("Remove the logo"), required=False)

    def __init__(self, data: Any, files: Any) -> None:
        super().__init__(data, None if data is None else files)

    def clean_logo(self) -> bytes:
        """Return the uploaded picture as a PNG of the header's size; empty if there is none."""
        if not (upload := self.cleaned_data["logo"]):
            return b""
        try:
            return _redrawn(read_upload(upload, _MAX_BYTES))
        except FormError as error:
            raise forms.ValidationError(str(error)) from None

    def save(self) -> str:
        """Store or remove the file, and return the new value of `SiteSettings.logo`."""
        if picture := self.cleaned_data["logo"]:
            write_durably(site_settings.logo_file(), picture, mode=0o644)
            return hashlib.sha256(picture).hexdigest()[:12]
        if self.cleaned_data["remove_logo"]:
            remove_file(site_settings.logo_file())
            return ""
        return site_settings.current().logo


def _redrawn(data: bytes) -> bytes:
    import typst  # slow to load

    with TemporaryDirectory() as folder:  # as Typst's root, it keeps an SVG from including the server's files
        Path(folder, "logo").write_bytes(data)
        (layout := Path(folder, "logo.typ")).write_text(_LAYOUT, encoding="utf-8")
        try:
            pages = typst.compile(str(layout), root=folder, format="png", ppi=72)
        except typst.TypstError:
            raise forms.ValidationError(
                _("This file cannot be read as a PNG, JPEG or SVG picture.")
            ) from None
    return pages if isinstance(pages, bytes) else pages[0]
