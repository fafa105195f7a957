# SPDX-License-Identifier: GPL-3.0-or-later
"""Casting a ballot emits no telemetry traces or framework logs."""

from __future__ import annotations

import warnings

import pytest
from fastapi import FastAPI
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter

from evote.web import SILENT
from support.asgi import AsgiTransport
from support.voter_client import Device
from support.web_api import HOST

with warnings.catch_warnings(
    action="ignore", category=DeprecationWarning
):  # only the newest SDK has the new name
    from opentelemetry._logs import set_logger_provider
    from opentelemetry.sdk._logs import LoggerProvider
    from opentelemetry.sdk._logs.export import InMemoryLogRecordExporter, SimpleLogRecordProcessor


@pytest.fixture
def exporters(monkeypatch) -> tuple[InMemorySpanExporter, InMemoryLogRecordExporter]:
    """Collect the spans and log records of this process. The public setters of providers cannot be undone."""
    spans, records = InMemorySpanExporter(), InMemoryLogRecordExporter()
    tracer, logger = TracerProvider(shutdown_on_exit=False), LoggerProvider(shutdown_on_exit=False)
    tracer.add_span_processor(SimpleSpanProcessor(spans))
    logger.add_log_record_processor(SimpleLogRecordProcessor(records))
    monkeypatch.setattr("opentelemetry.trace._TRACER_PROVIDER", tracer)
    monkeypatch.setitem(set_logger_provider.__globals__, "_LOGGER_PROVIDER", logger)
    return spans, records


def authenticate(request) -> str:
    if request.headers["authorization"] == "Bearer ada":
        return "ada"
    raise RuntimeError("somebody else")


@pytest.mark.parametrize(("host", "silent"), [("alone", True), ("silent", True), ("talking", False)])
@pytest.mark.on_disk
def test_casting_emits_no_traces_unless_host_app_leaves_telemetry_enabled(
    exporters, site_of, host, silent
) -> None:
    app, url = site_of(authenticate=authenticate).app, f"http://{HOST}"
    if host != "alone":
        api, app, url = app, FastAPI(telemetry=SILENT if host == "silent" else None), f"{url}/vote"
        app.mount("/vote", api)
    with Device(url, {"Authorization": "Bearer ada"}, transport=AsgiTransport(app)) as ada:
        ada.cast(ada.encrypt("one"))
    with Device(url, {"Authorization": "Bearer bea"}, transport=AsgiTransport(app)) as bea:
        assert bea.get("/voter").status_code == 500
    spans, records = exporters
    assert (
        not spans.get_finished_spans()
    ) == silent  # a host that was not told does trace: that is why it must be
    assert not records.get_finished_logs()
