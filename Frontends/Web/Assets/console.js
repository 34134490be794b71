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
      beforeNodeMorphed: (old, next) => !(old.dataset?.own && old.id === next.id)
        && !(old.tagName === "INPUT" && old.value !== old.defaultValue),
    },
  };

  const spans = [[86400, "day"], [3600, "hour"], [60, "minute"], [1, "second"]];
  const words = new Intl.RelativeTimeFormat("en", { numeric: "always" });
  function tellTimes() {
    for (const time of document.querySelectorAll("time")) {
      const at = new Date(time.dateTime);
      const seconds = (at - Date.now()) / 1000;
      const [length, unit] = spans.find(([s]) => Math.abs(seconds) >= s) ?? [1, "second"];
      const text = "exact" in time.dataset ? clock.format(at) : words.format(Math.trunc(seconds / length), unit);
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
        readOpenLogs();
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

  // Logs are read while they are open. Tasks send their lines independently, so each is put in at its time.
  const maxLines = 2000;
  const clock = new Intl.DateTimeFormat("sv", { dateStyle: "short", timeStyle: "medium" });
  function insertLine(lines, { task, at, text, isError }) {
    const name = document.createElement("b");
    name.textContent = `${clock.format(new Date(at))} ${task}`;
    const line = document.createElement("span");
    line.append(name, ` ${text}`);
    line.className = isError ? "error" : "";
    line.dataset.at = at;
    let earlier = lines.lastElementChild;
    while (earlier && earlier.dataset.at > at) {
      earlier = earlier.previousElementSibling;
    }

    lines.insertBefore(line, earlier ? earlier.nextSibling : lines.firstChild);
    if (lines.childElementCount > maxLines) {
      lines.firstElementChild.remove();
    }
  }

  // Scrolls to the last line up to that time, or to the end.
  function showTime(lines, at) {
    const line = at && [...lines.children].findLast(child => new Date(child.dataset.at) <= new Date(at));
    line?.classList.add("at");
    lines.scrollTop = line ? line.offsetTop - lines.clientHeight / 2 : lines.scrollHeight;
  }

  const logReaders = new Map();
  function readLog(log) {
    logReaders.get(log)?.socket.close();
    logReaders.delete(log);
    if (!log.open || !log.isConnected) {
      return;
    }

    const lines = log.querySelector("pre");
    const status = log.querySelector("[role=status]");
    const term = log.querySelector("input")?.value;
    const parameters = new URLSearchParams(log.dataset.query);
    const isLive = !parameters.has("range") && !parameters.has("from");
    if (term) {
      parameters.set("q", term);
    }

    const query = `${parameters}` && `?${parameters}`;
    log.querySelector("a")?.setAttribute("href", `/log${log.dataset.log}/download${query}`);
    lines.replaceChildren();
    const scope = term && isLive ? "The search reads the last 10,000 lines of each task." : "";
    const waiting = term ? `No line has matched so far. ${scope}` : "No lines so far.";
    status.textContent = isLive ? waiting : "Reading…";

    const socket = new WebSocket(`${location.origin.replace("http", "ws")}/log${log.dataset.log}${query}`);
    const notices = new Set();
    const tellStatus = text => status.textContent = [text, ...notices].filter(Boolean).join("\n");
    logReaders.set(log, { socket, id: log.id });
    socket.onmessage = event => {
      const atEnd = lines.scrollHeight - lines.scrollTop - lines.clientHeight < 40;
      for (const line of JSON.parse(event.data)) {
        if (line.at) {
          insertLine(lines, line);
        } else {
          notices.add(line.text);
        }
      }

      if (notices.has("")) {
        tellStatus(lines.childElementCount ? "" : "None in this time range.");
        showTime(lines, parameters.get("at"));
        return;
      }

      tellStatus(lines.childElementCount < maxLines ? scope : `The newest ${maxLines} lines.`);
      if (atEnd) {
        lines.scrollTop = lines.scrollHeight;
      }
    };
    socket.onclose = () => {
      if (socket === logReaders.get(log)?.socket && !notices.has("")) {
        tellStatus("The connection has ended. Close and open the log to read on.");
      }
    };
  }

  function readOpenLogs() {
    for (const log of new Set([...logReaders.keys(), ...document.querySelectorAll("[data-log]")])) {
      if (!log.open || !log.isConnected || logReaders.get(log)?.id !== log.id) {
        readLog(log);
      }
    }
  }

  document.addEventListener("toggle", readOpenLogs, true);

  let typing = 0;
  document.addEventListener("input", event => {
    const log = event.target.closest("[data-log]");
    if (log) {
      clearTimeout(typing);
      typing = setTimeout(() => readLog(log), 400);
    }
  });

  readOpenLogs();
  tellTimes();
  setInterval(tellTimes, 10000);
  if (main.dataset.live) {
    follow();
  }
})();
