// SPDX-License-Identifier: GPL-3.0-or-later
// Keeps a slip from pressing the button that casts a ballot: a double tap, a held key, or a page that shifts under a finger.
// The button is greyed for a moment whenever it appears or moves. Nobody who has read the summary is that quick.

const MILLISECONDS_TO_SEE_IT = 500;
/** Longer than any double tap, also of a slow hand. */
const MILLISECONDS_UNDER_A_FINGER = 1500;
/** How far a second tap may land from the first. */
const PIXELS_OF_DRIFT = 48;

/**
 * Call `act` when the button is pressed on purpose.
 *
 * @param {HTMLButtonElement} button
 * @param {() => void} act
 * @returns {() => void} Call it whenever the button is shown.
 */
export function onDeliberatePress(button, act) {
  let pressed = { clientX: -Infinity, clientY: -Infinity };
  let place = "";
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  let frame = 0;
  /** Whether a key went down on the ready button. A slow hand, or a switch, may hold it until it repeats. */
  let isKeyMeant = false;
  const isWaiting = () => button.hasAttribute("aria-disabled") || placeOf(button) !== place;

  function wait() {
    const { left, right, top, bottom } = button.getBoundingClientRect();
    const { clientX: x, clientY: y } = pressed;
    const isUnderFinger = Math.max(left - x, x - right, top - y, y - bottom) < PIXELS_OF_DRIFT;
    place = placeOf(button);
    isKeyMeant = false;
    button.setAttribute("aria-disabled", "true"); // unlike `disabled`, it keeps the focus and hears presses
    clearTimeout(timer);
    timer = setTimeout(() => button.removeAttribute("aria-disabled"), isUnderFinger ? MILLISECONDS_UNDER_A_FINGER : MILLISECONDS_TO_SEE_IT);
  }

  /** No event says that an element has moved. */
  function watch() {
    cancelAnimationFrame(frame);
    if (!button.offsetParent) return; // it is hidden again
    if (placeOf(button) !== place) wait();
    frame = requestAnimationFrame(watch);
  }

  addEventListener("pointerdown", (event) => (pressed = event), { capture: true, passive: true });
  // A press that began too early must not count when it ends, and nor must the next of an impatient series.
  button.addEventListener("pointerdown", () => isWaiting() && wait());
  button.addEventListener("keydown", ({ key, repeat }) => {
    if (!["Enter", " "].includes(key)) return;
    if (isWaiting() || (repeat && !isKeyMeant)) wait();
    else isKeyMeant = true;
  });
  button.addEventListener("click", ({ detail }) => (isWaiting() || detail > 1 ? wait() : act()));

  return () => {
    wait();
    watch();
  };
}

/** Return where something is on the page, however that is scrolled. @param {HTMLElement} element */
function placeOf(element) {
  const { left, top } = element.getBoundingClientRect();
  return `${Math.round(left + scrollX)} ${Math.round(top + scrollY)}`;
}
