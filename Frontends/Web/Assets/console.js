// Keeps an open page as the swarm is. The server makes the page; this puts in what has changed, and finds another manager when the page's own is gone.
"use strict";
(() => {
  const silence = 25000;
  const main = document.getElementById("main");
  const connection = document.getElementById("connection");
  let ticket = "";
  let managers = [];

  // A login link has its token in the URL fragment, which browsers do not send.
  const login = document.getElementById("login");
  function logInByLink() {
    if (login && location.hash.length > 1) {
      login.elements.token.value = location.hash.slice(1);
      history.replaceState(null, "", location.pathname + location.search);
      login.submit();
    }
  }

  addEventListener("hashchange", logInByLink);
  logInByLink();

  const morphing = {
    morphStyle: "innerHTML",
    ignoreActiveValue: true,
    callbacks: {
      // Preserve expanded sections, typed input and script-managed content.
      beforeAttributeUpdated: (name, node) => !(name === "open" && node.tagName === "DETAILS"),
      beforeNodeMorphed: old => !old.dataset?.own && !(old.tagName === "INPUT" && old.value !== old.defaultValue),
    },
  };

  const spans = [[86400, "day"], [3600, "hour"], [60, "minute"], [1, "second"]];
  const words = new Intl.RelativeTimeFormat("en", { numeric: "always" });
  function tellTimes() {
    for (const time of document.querySelectorAll("time")) {
      const at = new Date(time.dateTime);
      const seconds = (at - Date.now()) / 1000;
      const [length, unit] = spans.find(([s]) => Math.abs(seconds) >= s) ?? [1, "second"];
      const text = words.format(Math.trunc(seconds / length), unit);
      if (time.textContent !== text) {
        time.textContent = text;
        time.title = at.toLocaleString();
      }
    }
  }

  function tell(text) {
    connection.textContent = text;
    connection.hidden = text === "";
  }

  function follow() {
    const socket = new WebSocket(`${location.origin.replace("http", "ws")}/live${location.pathname}${location.search}`);
    let html = "";
    let heard = false;
    let quiet = setTimeout(() => socket.close(), silence);
    socket.onmessage = event => {
      const message = JSON.parse(event.data);
      clearTimeout(quiet);
      quiet = setTimeout(() => socket.close(), silence);
      if (message.end) {
        location.reload();
        return;
      }

      heard = true;
      tell("");
      ({ ticket = ticket, managers = managers } = message);
      connection.dataset.managers = managers.length;
      if (message.page) {
        const { from, cut, text } = message.page;
        html = html.slice(0, from) + text + html.slice(from + cut);
        Idiomorph.morph(main, html, morphing);
        tellTimes();
      }
    };
    socket.onclose = () => {
      clearTimeout(quiet);
      tell("Connection lost. Reconnecting to a manager…");
      setTimeout(() => findManager(heard), heard ? 0 : 3000);
    };
  }

  // Whatever it answers: it is there.
  const answers = address => fetch(`${address}/assets/icon.svg`, { mode: "no-cors", cache: "no-store", signal: AbortSignal.timeout(2000) }).then(() => true, () => false);

  async function findManager(heard) {
    if (await answers(location.origin)) {
      return heard ? follow() : location.reload();
    }

    for (const other of managers.filter(m => m !== location.origin)) {
      if (await answers(other)) {
        return turnTo(other);
      }
    }

    setTimeout(() => findManager(heard), 1000);
  }

  function turnTo(manager) {
    const form = document.createElement("form");
    form.method = "post";
    form.action = `${manager}/cross`;
    for (const [name, value] of [["ticket", ticket], ["to", location.pathname + location.search]]) {
      const field = document.createElement("input");
      [field.type, field.name, field.value] = ["hidden", name, value];
      form.append(field);
    }

    document.body.append(form);
    form.submit();
  }

  // Logs are read while they are open.
  const maxLines = 2000;
  const colours = /\u001b\[[0-9;]*[A-Za-z]/g;
  function openLog(log) {
    const lines = log.querySelector("pre");
    lines.replaceChildren();
    const socket = new WebSocket(`${location.origin.replace("http", "ws")}/log${log.dataset.log}`);
    socket.onmessage = event => {
      const atEnd = lines.scrollHeight - lines.scrollTop - lines.clientHeight < 40;
      for (const { task, at, text, isError } of JSON.parse(event.data)) {
        const line = document.createElement("span");
        const name = document.createElement("b");
        name.textContent = `${at} ${task}`;
        line.append(name, ` ${text.replace(colours, "")}\n`);
        line.className = isError ? "error" : "";
        lines.append(line);
      }

      while (lines.childElementCount > maxLines) {
        lines.firstElementChild.remove();
      }

      if (atEnd) {
        lines.scrollTop = lines.scrollHeight;
      }
    };
    return socket;
  }

  const logs = new Map();

  document.addEventListener("toggle", event => {
    const log = event.target;
    if (log.dataset?.log) {
      logs.get(log)?.close();
      logs.set(log, log.open ? openLog(log) : null);
    }
  }, true);

  tellTimes();
  setInterval(tellTimes, 10000);
  if (main.dataset.live) {
    follow();
  }
})();
