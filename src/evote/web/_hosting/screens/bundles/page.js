// Made by esbuild 0.28.2 from the files that the comments below name. Do not edit it.
// Those of clients/js/src are under Apache-2.0, and the others under GPL-3.0-or-later, unless a licence follows here.

// src/evote/web/_hosting/screens/static/time.js
var { zone, zoneWords, here, days, months, pattern, offset, now: served } = document.body.dataset;
var french = document.documentElement.lang === "fr";
var DAY = 864e5;
function offsetAt(time) {
  if (offset && Math.abs(time - 1e3 * served) < DAY) return 1e3 * offset;
  const [there, utc] = [zone, "UTC"].map((timeZone) => time.toLocaleString("sv", { timeZone }).replace(" ", "T"));
  return /* @__PURE__ */ new Date(`${there}Z`) - /* @__PURE__ */ new Date(`${utc}Z`);
}
function tell(time, ahead) {
  const local = new Date(+time + ahead);
  const [day, hour, minute] = [local.getUTCDate(), local.getUTCHours(), local.getUTCMinutes()];
  const two = (number) => `${number}`.padStart(2, "0");
  const clock = french ? `${hour} h${minute ? ` ${two(minute)}` : ""}` : `${two(hour)}:${two(minute)}`;
  const [weekday, month] = [days.split(",")[(local.getUTCDay() + 6) % 7], months.split(",")[local.getUTCMonth()]];
  const parts = [weekday, french && day === 1 ? "1er" : day, month, local.getUTCFullYear(), clock];
  return pattern.replace(/\$(\d)/g, (_, place) => parts[place]);
}
var clocks = () => [Date.now(), performance.now()];
var begun = clocks();
var now = () => new Date(served ? 1e3 * served + Math.max(...clocks().map((clock, i) => clock - begun[i])) : Date.now());
function zoneNote(time) {
  const own = -6e4 * time.getTimezoneOffset();
  return ` (${zoneWords}${own === offsetAt(time) ? "" : `${french ? " " : ""}; ${tell(time, own)} ${here}`})`;
}

// src/evote/web/_hosting/screens/static/page.js
var { body } = document;
var find = (selector) => document.querySelector(selector);
var kiosk = body.classList.contains("kiosk");
var kept = kiosk ? sessionStorage : localStorage;
var keeps = () => "keep" in body.dataset;
addEventListener("beforeunload", (event) => {
  if (!keeps()) return;
  event.preventDefault();
  event.returnValue = true;
});
var session = 1e3 * body.dataset.session;
var news = 0;
addEventListener("news", () => news = Date.now());
for (const time of document.querySelectorAll("time[datetime]")) time.lastChild.data = zoneNote(new Date(time.dateTime));
find(".text-size").addEventListener("click", (event) => {
  const pressed = event.target.closest("button");
  if (!pressed) return;
  event.preventDefault();
  document.documentElement.dataset.text = pressed.value;
  document.cookie = `text=${pressed.value}; path=${body.dataset.cookiePath ?? "/"}; samesite=lax`;
  for (const one of pressed.form.elements) one.setAttribute("aria-pressed", one === pressed);
});
if (!find("#choice")) sessionStorage.removeItem("evote:draft");
for (const one of document.querySelectorAll(".unreceived")) one.hidden = !kept.getItem(one.dataset.place);
var [until] = [...document.querySelectorAll("[data-until]")].filter(({ dataset }) => dataset.until).sort((one, other) => one.dataset.until - other.dataset.until);
if (until) {
  const countdown = find(".countdown");
  const plural = countdown && new Intl.PluralRules(document.documentElement.lang);
  const tick = () => {
    const left = Math.max(0, Math.ceil(until.dataset.until - now() / 1e3));
    const minutes = Math.ceil(left / 60);
    for (const [i, part] of [Math.floor(minutes / 1440), Math.floor(minutes / 60) % 24, minutes % 60].entries()) {
      const unit = countdown?.children[i];
      if (!unit || unit.firstChild?.textContent === `${part}`) continue;
      const figure = Object.assign(document.createElement("strong"), { textContent: part });
      unit.replaceChildren(figure, ` ${unit.dataset[plural.select(part)]}`);
    }
    if (left > 0) return;
    clearInterval(timer);
    const again = () => {
      if (body.classList.contains("left") || !until.isConnected || keeps()) return;
      if (Date.now() - news < session) setTimeout(again, 1e3);
      else location.reload();
    };
    setTimeout(again, 5e3 + 25e3 * Math.random());
  };
  if (countdown) countdown.hidden = false;
  const timer = setInterval(tick, 1e3);
  tick();
}
