// SPDX-License-Identifier: GPL-3.0-or-later
// The field for the voting code. It has no name and belongs to no form, so a browser cannot submit it.

const find = (selector) => document.querySelector(`#letter ${selector}`);

/** @param {(code: string) => void} typed Called when the voter has finished typing. */
export function listenToCode(typed) {
  const field = find("input");
  find("button").addEventListener("click", () => typed(field.value));
  field.addEventListener("keydown", ({ key, isComposing }) => key === "Enter" && !isComposing && typed(field.value));
  addEventListener("pagehide", () => (field.value = "")); // «back» may bring the page again
}

/** @param {string} stage @param {(Node | string)[]} fault Why the last code was refused, if it was. */
export function drawCodeField(stage, fault) {
  const field = find("input");
  if (!field) return;
  if (!["locked", "unlocking"].includes(stage)) field.value = "";
  field.setAttribute("aria-invalid", fault.length > 0);
  find(".field").classList.toggle("wrong", fault.length > 0);
  find(".error").replaceChildren(...fault);
  find("[role=status]").hidden = stage !== "unlocking";
  if (fault.length) field.focus();
}
