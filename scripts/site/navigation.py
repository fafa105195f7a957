# SPDX-License-Identifier: GPL-3.0-or-later
"""What the site lists beside its pages, by reader. A page that is in no list fails the build."""

from __future__ import annotations

from typing import Final

CONTENTS: Final[dict[str, dict[str, str]]] = {
    "README": {
        "Start": "docs/README docs/glossary docs/limitations",
        "Commissioners": """
            docs/how-to/desk docs/how-to/roll docs/how-to/messages docs/how-to/laptop
            docs/tutorial/first-election docs/how-to/ballots
            docs/how-to/works-council docs/how-to/rankings docs/how-to/proxies docs/how-to/credentials docs/how-to/audit
            docs/how-to/rehearsal docs/how-to/acts docs/how-to/lots docs/how-to/trustee-page docs/how-to/trustee
            docs/how-to/circle
            docs/how-to/incident docs/how-to/lost-shares docs/how-to/minutes
            docs/how-to/archive
        """,
        "En français": """
            docs/tutorial/seance docs/fr/poste docs/fr/liste-electorale docs/fr/messages docs/fr/cse
            docs/fr/classement docs/fr/procurations
            docs/fr/codes-de-vote docs/fr/controle-du-bulletin
            docs/fr/portable docs/fr/bulletins docs/fr/repetition docs/fr/actes
            docs/fr/tirage-au-sort docs/fr/page-du-detenteur
            docs/fr/detenteur docs/fr/cercle docs/fr/incident docs/fr/fragments-perdus
            docs/fr/proces-verbaux docs/fr/archive docs/compliance/README
        """,
        "Integrators": """
            docs/tutorial/python docs/tutorial/core docs/reference/commands docs/reference/python docs/how-to/embed
            docs/how-to/django docs/how-to/voting-site docs/how-to/voting-site-pages
            docs/how-to/javascript clients/js/README
            docs/how-to/server docs/how-to/providers docs/how-to/openid
            docs/how-to/deploy docs/how-to/web-server docs/how-to/postgresql docs/how-to/upgrade
        """,
        "Researchers": """
            docs/tutorial/verify docs/spec/README tests/vectors/README tests/fuzz/README docs/adr/README docs/attacks
            docs/explanation/protocol docs/explanation/security docs/explanation/one-ballot
            docs/how-to/selftest docs/explanation/second-verifier docs/explanation/mutation
            docs/explanation/mutants docs/explanation/unlinkability docs/explanation/performance
            docs/explanation/measurements docs/how-to/witness docs/how-to/cluster docs/how-to/windows docs/bibliography
        """,
        "Project": """
            docs/explanation/architecture CONTRIBUTING tests/README tests/released/README tests/tables/README
            CHANGELOG SECURITY
        """,
    },
    "docs/spec/README": {
        "": """
            docs/spec/verifying docs/spec/parameters docs/spec/encoding docs/spec/transcript docs/spec/keys
            docs/spec/circle
            docs/spec/manifest docs/spec/questions docs/spec/rankings
            docs/spec/selection docs/spec/ballot docs/spec/board docs/spec/witness
            docs/spec/reference docs/spec/box docs/spec/office docs/spec/storage
            docs/spec/weights docs/spec/attendance docs/spec/proxies docs/spec/credentials docs/spec/audit
            docs/spec/amendments docs/spec/web docs/spec/exchange docs/spec/remote docs/spec/duties docs/spec/checking
            docs/spec/archive docs/spec/tally docs/spec/seats docs/spec/drawing
            docs/spec/record docs/spec/acts docs/spec/checks
            docs/spec/answers docs/spec/documents docs/spec/languages
            docs/spec/tables docs/spec/works-councils docs/spec/sessions docs/spec/desk docs/spec/site
            docs/spec/overload docs/spec/messages
        """,
    },
    "docs/reference/python": {
        "": "docs/reference/python/*",
    },
    "docs/adr/README": {
        "": "docs/adr/0*",
    },
    "docs/compliance/README": {
        "": "docs/compliance/cnil-2026-045 docs/compliance/code-de-la-fonction-publique",
    },
}
"""Page -> heading in the list -> pages below it."""

FRENCH: Final = ("docs/fr/", "docs/tutorial/seance", "docs/compliance/")
"""Where the pages in French are."""
