# SPDX-License-Identifier: GPL-3.0-or-later
"""The call to typst. It is also run as a script, so it imports nothing of evote.

The script reads the arguments of `typeset` as JSON. It writes `STARTED`, then the files as a JSON list in base64.
"""

from __future__ import annotations

import json
import sys
from base64 import b64encode
from importlib import import_module
from typing import Final, Literal, cast

STARTED: Final = b"typesetting:"
Form = Literal["pdf", "png", "part"]
_PLACES: Final = (
    "(query(<end>).last().location().page(), query(<row>).map(row => (row.value, row.location().page())))"
)


def typeset(folder: str, data: str, form: Form, pixels_per_inch: int) -> list[bytes]:
    """Return one PDF file, or a PNG file for each page. `folder` holds the layout.

    For a part, return an untagged PDF, and then as JSON its number of pages and the page of each row.
    """
    import typst

    if form == "part":
        compiler = typst.Compiler(f"{folder}/document.typ", root=folder, sys_inputs={"data": data})
        return [
            cast("bytes", compiler.compile(format="pdf", pdf_tags=False)),
            compiler.eval(_PLACES).encode(),
        ]

    def compiled(standard: Literal["ua-1", "1.7"]) -> bytes | list[bytes]:
        return typst.compile(
            f"{folder}/document.typ",
            root=folder,
            format=form,
            ppi=pixels_per_inch if form == "png" else None,
            sys_inputs={"data": data},
            pdf_standards=standard,
        )

    try:
        made = compiled("ua-1" if form == "pdf" else "1.7")
    except typst.TypstError:  # a name in a script for which this machine has no font
        made = compiled("1.7")
    return [made] if isinstance(made, bytes) else list(made)


if __name__ == "__main__":
    sys.path.append(sys.argv[1])  # where the parent found typst
    import_module("typst")
    sys.stdout.buffer.write(STARTED)
    sys.stdout.buffer.flush()
    json.dump([b64encode(file).decode() for file in typeset(*json.load(sys.stdin.buffer))], sys.stdout)
