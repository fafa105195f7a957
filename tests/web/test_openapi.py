# SPDX-License-Identifier: GPL-3.0-or-later
"""The OpenAPI document is complete, and the API conforms to it under fuzzing."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

from support.waiting import DEADLINE

CHECKS = (
    "not_a_server_error",
    "status_code_conformance",
    "content_type_conformance",
    "response_headers_conformance",
    "response_schema_conformance",
)


def fuzz(site, folder: Path, *options: str, examples: int = 15) -> subprocess.CompletedProcess[str]:
    """Let schemathesis loose on a site, signed in as a voter and as a member of the bureau."""
    command = [
        Path(sys.executable).with_name("schemathesis"), "run", f"{site.url}/v1/openapi.json",
        "--header", "Authorization: Bearer ada",
        "--header", "Bureau: garnier",
        "--checks", ",".join(CHECKS),
        "--max-examples", str(examples),
        "--seed", "4",
        "--continue-on-failure",
        "--no-color",
        "--request-timeout", str(DEADLINE),
        "--suppress-health-check", "too_slow",
    ]  # fmt: skip
    return subprocess.run(
        [*command, *options], cwd=folder, capture_output=True, text=True, check=False, timeout=DEADLINE
    )


@pytest.mark.parametrize(
    ("phases", "examples"),
    [("examples,fuzzing", 2), pytest.param("examples,coverage,fuzzing", 15, marks=pytest.mark.exhaustive)],
)
@pytest.mark.e2e
@pytest.mark.on_disk
def test_schemathesis_finds_no_server_error(served_site, tmp_path, phases, examples) -> None:
    run = fuzz(served_site, tmp_path, "--phases", phases, examples=examples)
    assert run.returncode == 0, run.stdout + run.stderr
    assert "Selected: 14/14" in run.stdout


@pytest.mark.e2e
@pytest.mark.on_disk
def test_schemathesis_detects_injected_server_error(site_of, tmp_path) -> None:
    def fail(_: object) -> str:
        raise RuntimeError

    run = fuzz(
        site_of(served=True, authenticate=fail),
        tmp_path,
        "--phases",
        "fuzzing",
        "--include-path",
        "/v1/voter",
    )
    assert run.returncode == 1
    assert "Server error" in run.stdout


def test_openapi_documents_every_path_and_response_with_schema_and_example(site) -> None:
    document = site.device().get("/openapi.json").json()
    schemas = document["components"]["schemas"]
    assert "HTTPValidationError" not in schemas
    operations = [(path, method) for path, methods in document["paths"].items() for method in methods]
    assert len(operations) == 14
    for path, method in operations:
        operation = document["paths"][path][method]
        assert operation["description"]
        if method == "post":
            assert operation["requestBody"]["content"]["application/json"]["schema"]["examples"]
        for status, answer in operation["responses"].items():
            assert answer["description"], (path, status)
            for content in answer.get("content", {}).values():
                schema = schemas.get(content["schema"].get("$ref", "").rpartition("/")[2], content["schema"])
                assert "example" in content or schema.get("examples") or status == "default", (path, status)


def test_swagger_and_redoc_pages_return_404(site) -> None:
    for path in ("/docs", "/redoc", "/../docs"):
        assert site.device().get(path).status_code == 404
