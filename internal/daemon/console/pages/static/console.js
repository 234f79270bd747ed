// The console's one script: passkeys, local time, and pages that keep themselves up to date. All else works without it.
// It makes no HTML of any text: the content security policy forbids each way to do so.
"use strict";

const bytes = (text) => Uint8Array.from(atob(text.replace(/-/g, "+").replace(/_/g, "/")), (c) => c.charCodeAt(0));
const base64url = (buffer) =>
  btoa(String.fromCharCode(...new Uint8Array(buffer))).replace(/\+/g, "-").replace(/\//g, "_").replace(/=+$/, "");

async function post(path, fields) {
  const answer = await fetch(path, { method: "POST", body: fields, headers: { "X-Console": "1" } });
  if (!answer.ok) throw new Error((await answer.text()).trim());
  return answer.json();
}

// ceremony has the authenticator answer a challenge. kind is "create" or "get".
async function ceremony(kind, { publicKey }) {
  publicKey.challenge = bytes(publicKey.challenge);
  if (publicKey.user) publicKey.user.id = bytes(publicKey.user.id);
  for (const known of publicKey.allowCredentials ?? publicKey.excludeCredentials ?? []) known.id = bytes(known.id);
  const credential = await navigator.credentials[kind]({ publicKey });
  const response = { transports: credential.response.getTransports?.() };
  for (const part of ["clientDataJSON", "attestationObject", "authenticatorData", "signature", "userHandle"]) {
    if (credential.response[part]) response[part] = base64url(credential.response[part]);
  }
  return JSON.stringify({ id: credential.id, rawId: base64url(credential.rawId), type: credential.type, response });
}

const browserErrors = {
  NotAllowedError: "The passkey was not used. Nothing has changed.",
  InvalidStateError: "This device already has your passkey.",
  TypeError: "The console does not answer, or this browser has no passkeys. Reload the page to see the current state.",
};

for (const form of document.querySelectorAll("form[data-passkey]")) {
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    if (form.ariaBusy === "true") return;
    const error = form.querySelector(".error");
    const fields = new URLSearchParams(new FormData(form));
    [form.ariaBusy, error.textContent] = ["true", ""];
    try {
      fields.set("credential", await ceremony(form.dataset.passkey, await post(form.action + "/challenge", fields)));
      location.assign((await post(form.action, fields)).location);
    } catch (failure) {
      error.textContent = browserErrors[failure.name] ?? failure.message.replace(/^./, (c) => c.toUpperCase());
    }
    form.ariaBusy = "false";
  });
}

const invitation = document.getElementById("invitation");
if (invitation) {
  const take = () => {
    invitation.value = location.hash.slice(1) || "none";
    history.replaceState(null, "", location.pathname); // the secret stays out of the history
  };
  take();
  addEventListener("hashchange", take);
}

// A countdown goes by what the daemon said was left, not by this device's clock.
for (const countdown of document.querySelectorAll("[data-seconds]")) {
  const end = Date.now() + 1000 * countdown.dataset.seconds;
  const tick = () => {
    const left = Math.max(0, Math.round((end - Date.now()) / 1000));
    countdown.textContent = `${Math.floor(left / 60)} min ${left % 60} s`;
  };
  tick();
  setInterval(tick, 1000);
}

// read asks for this page again. XMLHttpRequest parses it without running or loading anything.
const read = () =>
  new Promise((resolve) => {
    const request = Object.assign(new XMLHttpRequest(), { timeout: 20000, onloadend: () => resolve(request) });
    request.open("GET", location.href);
    request.responseType = "document";
    request.setRequestHeader("X-Console", "1");
    request.send();
  });

// inUse keeps a region as it is while the user types, ticks or selects there.
const inUse = (region) =>
  region.contains(document.activeElement) && document.activeElement.matches("input:not([type=checkbox])") ||
  [...region.querySelectorAll("input:not([type])")].some((field) => field.value !== field.defaultValue) ||
  [...region.querySelectorAll("input[type=checkbox]")].some((box) => box.checked !== box.defaultChecked) ||
  !getSelection().isCollapsed && getSelection().containsNode(region, true);

const focusable = (region) => [...region.querySelectorAll("a, button, summary, input, [tabindex]")];
const served = new Map([...document.querySelectorAll("[data-live]")].map((region) => [region.id, region.innerHTML]));

// Pages come in UTC. Times are converted only after the regions were remembered as they were served.
const clock = { hour: "2-digit", minute: "2-digit", hourCycle: "h23" };
const timeFormats = {
  stamp: new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short", ...clock, timeZoneName: "short" }),
  clock: new Intl.DateTimeFormat("en-GB", { ...clock, second: "2-digit" }),
  day: new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short", year: "numeric" }),
};

function showLocalTime(region) {
  for (const time of region.querySelectorAll("time[datetime]")) {
    const at = new Date(time.dateTime);
    if (isNaN(at)) continue;
    if (time.dataset.format) time.textContent = timeFormats[time.dataset.format].format(at);
    time.title = `${timeFormats.stamp.format(at)} (${time.dateTime})`;
  }
}
showLocalTime(document);

document.documentElement.classList.add("has-script");
document.addEventListener("change", ({ target }) => {
  if (!target.matches("[data-select-all]")) return;
  for (const box of target.form.querySelectorAll("[name=id]")) box.checked = target.checked;
});

function update(page) {
  const said = document.querySelector("[data-announce]")?.textContent;
  for (const [id, before] of served) {
    const [region, fresh] = [document.getElementById(id), page.getElementById(id)];
    if (!fresh || fresh.innerHTML === before || inUse(region)) continue;
    served.set(id, fresh.innerHTML);
    for (const open of region.querySelectorAll("details[open]")) page.getElementById(open.id)?.setAttribute("open", "");
    const focused = focusable(region).find((one) => one === document.activeElement);
    region.replaceChildren(...fresh.childNodes);
    showLocalTime(region);
    focusable(region).find((one) => one.href === focused?.href && one.value === focused?.value && one.textContent === focused?.textContent)
      ?.focus({ preventScroll: true });
  }
  document.title = page.title;
  Object.assign(document.getElementById("main").dataset, page.getElementById("main").dataset);
  const says = document.querySelector("[data-announce]")?.textContent;
  if (says !== said) document.getElementById("announce").textContent = says;
}

const live = document.getElementById("live");
if (live) {
  const offline = document.getElementById("offline");
  let [paused, fresh] = [false, new Date()];
  live.hidden = false;
  live.addEventListener("click", () => {
    paused = !paused;
    live.textContent = paused ? "Resume live updates" : "Pause live updates";
  });
  const poll = async () => {
    if (!paused && !document.hidden) {
      const { status, response } = await read();
      if (status === 200) {
        update(response);
        fresh = new Date();
      }
      const why = status === 401 ? "Your session has expired: reload the page." : "The console does not answer.";
      const text = status === 200 ? "" : `${why} Last updated at ${timeFormats.clock.format(fresh)}.`;
      if (offline.textContent !== text) [offline.textContent, offline.hidden] = [text, !text];
      if (status === 401) return;
    }
    setTimeout(poll, 3000);
  };
  setTimeout(poll, 1000);
}
