// SPDX-License-Identifier: GPL-3.0-or-later
// Adding a passkey, and signing in with one. The form is shown only where the browser has them.

const bytes = (text) => Uint8Array.from(atob(text.replace(/-/g, "+").replace(/_/g, "/")), (one) => one.charCodeAt(0));
const text = (buffer) =>
  btoa(String.fromCharCode(...new Uint8Array(buffer))).replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "");

const form = document.querySelector("form.passkey");
if (form && window.PublicKeyCredential) {
  form.hidden = false;
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    try {
      form.elements.credential.value = JSON.stringify(await credential());
      form.submit();
    } catch {
      form.querySelector(".error").hidden = false; // cancelled, most often; browsers do not say
    }
  });
}

/** Get a challenge from the site, and the device's answer to it. */
async function credential() {
  const publicKey = await (await fetch(`${form.action}options/`, { method: "POST", body: new FormData(form) })).json();
  publicKey.challenge = bytes(publicKey.challenge);
  for (const one of [publicKey.user ?? [], publicKey.excludeCredentials ?? []].flat()) one.id = bytes(one.id);
  const { id, type, response } = await navigator.credentials[form.dataset.act]({ publicKey });
  const parts = ["clientDataJSON", "attestationObject", "authenticatorData", "signature"].filter((name) => response[name]);
  return { id, rawId: id, type, response: Object.fromEntries(parts.map((name) => [name, text(response[name])])) };
}
