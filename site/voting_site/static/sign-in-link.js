// SPDX-License-Identifier: GPL-3.0-or-later
// The page of a link that signs in. Its secret leaves the browser only when the voter presses the button.

const form = document.querySelector("#link");
const secretInAddress = () => /^#key=([0-9a-f]{32})/.exec(location.hash)?.[1]; // punctuation may have been copied with it

function offer(secret = "") {
  form.key.value = secret;
  form.hidden = !secret;
  document.querySelector("#no-link").hidden = Boolean(secret);
  for (const link of document.querySelectorAll("a[hreflang]")) link.hash = secret && `key=${secret}`;
}

offer(secretInAddress());
addEventListener("hashchange", () => offer(secretInAddress() ?? form.key.value)); // «Skip to the content» keeps it

// Until the button is pressed, the secret outlasts a reload. Afterwards «back» must not offer it to the next user.
form.addEventListener("submit", () => history.replaceState(null, "", location.pathname));
addEventListener("pageshow", ({ persisted }) => persisted && offer(secretInAddress()));
for (const link of document.querySelectorAll("a[hreflang]")) {
  link.addEventListener("click", (event) => {
    event.preventDefault();
    location.replace(link.href);
  });
}
