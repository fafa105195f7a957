# SPDX-License-Identifier: GPL-3.0-or-later
"""No double tap, held key or shifting page casts a ballot, and a voter who means it presses once."""

from __future__ import annotations

from typing import Any

import pytest
from playwright.sync_api import Browser, expect

from support.embedded_site import on_both_hosts
from support.local_site import LocalSite
from support.site_browser import LARGE, PHONE, Person
from support.tabs import CHOICES, CONTEST

pytestmark = [pytest.mark.e2e, pytest.mark.parametrize("size", [PHONE, LARGE], ids=["390", "1440"])]


def at_the_choice(site: LocalSite, browser: Browser, size: dict[str, Any]) -> Person:
    context = browser.new_context(**size | {"locale": "en-GB"})
    context.clock.install()
    anna = site.person(context, "anna", "en")
    anna.sign_in()
    anna.visit(f"/scrutins/{site.place}/{CONTEST}/")
    anna.tick(CHOICES["a"])
    return anna


def stop_the_clock(anna: Person) -> None:
    anna.page.clock.pause_at(anna.run("return Date.now()") / 1000 + 2)


def wait_for_the_button(anna: Person) -> dict[str, float]:
    """Let the stopped clock go on until the button is there; return its middle."""
    button = anna.page.locator(".confirm")
    anna.wait_for(lambda: anna.page.clock.run_for(20) or button.is_visible())
    button.evaluate("one => one.scrollIntoView({ block: 'nearest' })")
    box = button.bounding_box()
    return {"x": box["x"] + box["width"] / 2, "y": box["y"] + box["height"] / 2}


def press(anna: Person, place: dict[str, float]) -> None:
    has_touch = anna.run("return navigator.maxTouchPoints")
    (anna.page.touchscreen.tap if has_touch else anna.page.mouse.click)(**place)


def casts_only_now(anna: Person) -> None:
    assert anna.page.locator("#recap").is_visible()
    assert anna.run("return !('keep' in document.body.dataset)")  # a confirmation sets it at once
    anna.page.clock.resume()
    anna.confirm()


@on_both_hosts
def test_taps_at_the_place_of_continue_cast_nothing(served: LocalSite, browser: Browser, size: dict) -> None:
    anna = at_the_choice(served, browser, size)
    anna.click("Continue")
    place = wait_for_the_button(anna)
    anna.click("Change my choice")
    # Where the two buttons lie depends on the lists, so this puts one exactly over the other.
    anna.run(
        """const [{ x, y }] = arguments, { style } = document.querySelector("#choice .send .button");
        Object.assign(style, { position: "fixed", left: `${x - 20}px`, top: `${y - 20}px`, zIndex: 9 });""",
        place,
    )
    stop_the_clock(anna)
    press(anna, place)
    place = wait_for_the_button(anna)
    for milliseconds in (800, 1200, 500):
        anna.page.clock.run_for(milliseconds)
        press(anna, place)
    casts_only_now(anna)


def test_held_key_casts_nothing(served: LocalSite, browser: Browser, size: dict) -> None:
    anna = at_the_choice(served, browser, size)
    button, keys = anna.page.locator(".confirm"), anna.page.keyboard
    anna.page.locator("input:checked").focus()
    keys.down("Enter")
    expect(button).to_be_visible()
    expect(button).to_be_enabled()
    button.focus()
    for _ in range(3):
        keys.down("Enter")  # a repeat
    keys.up("Enter")
    casts_only_now(anna)


def test_slow_press_of_the_space_bar_casts(served: LocalSite, browser: Browser, size: dict) -> None:
    """Many switches send a space, and their users may hold it until it repeats."""
    anna = at_the_choice(served, browser, size)
    button, keys = anna.page.locator(".confirm"), anna.page.keyboard
    anna.click("Continue")
    expect(button).to_be_visible()
    button.focus()
    expect(button).to_be_enabled()
    for _ in range(3):
        keys.down("Space")
    keys.up("Space")
    assert anna.run("return 'keep' in document.body.dataset")
    anna.heading("You have voted!")


def test_button_that_shifts_under_a_press_casts_nothing(
    served: LocalSite, browser: Browser, size: dict
) -> None:
    anna = at_the_choice(served, browser, size)
    button = anna.page.locator(".confirm")
    anna.click("Continue")
    expect(button).to_be_visible()
    expect(button).to_be_enabled()
    stop_the_clock(anna)
    anna.run("document.querySelector('.unconfirmed').hidden = true")
    press(anna, wait_for_the_button(anna))
    casts_only_now(anna)
