// Reads logs while they are open. Tasks send their lines independently, so each is put in at its time.
"use strict";
(() => {
  const maxLines = 2000;
  const clock = new Intl.DateTimeFormat("sv", { dateStyle: "short", timeStyle: "medium" });
  const readers = new Map();

  function element(tag, text) {
    return Object.assign(document.createElement(tag), { textContent: text });
  }

  function highlighted(text, term) {
    const parts = term ? text.split(new RegExp(`(${term.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")})`, "i")) : [text];
    return parts.map((part, index) => index % 2 ? element("mark", part) : part);
  }

  class LogReader {
    notices = new Set();
    // Lines that have come while the view is paused.
    held = [];
    // The times and elements of the others, in order.
    shown = [];
    isCut = false;
    isClosed = false;

    constructor(log) {
      this.id = log.id;
      this.lines = log.querySelector("pre");
      this.status = log.querySelector("[role=status]");
      this.follow = log.querySelector("[type=checkbox]");
      this.term = log.querySelector("[type=search]")?.value;
      const parameters = new URLSearchParams(log.dataset.query);
      this.at = parameters.get("at");
      this.isBeforeExit = parameters.has("before-exit");
      this.isLive = !parameters.has("range") && !parameters.has("from");
      if (this.term) {
        parameters.set("q", this.term);
      }

      const query = `${parameters}` && `?${parameters}`;
      log.querySelector("a")?.setAttribute("href", `/log${log.dataset.log}/download${query}`);
      this.lines.replaceChildren();
      this.socket = new WebSocket(`${location.origin.replace("http", "ws")}/log${log.dataset.log}${query}`);
      this.socket.onmessage = event => this.receive(JSON.parse(event.data));
      this.socket.onclose = () => {
        this.flush();
        this.isClosed = true;
        this.setFollowing(false);
      };
      this.setFollowing(true);
    }

    get isPaused() {
      return this.follow?.checked === false;
    }

    get isAtEnd() {
      return this.lines.scrollHeight - this.lines.scrollTop - this.lines.clientHeight < 40;
    }

    // An empty notice ends a range.
    get isComplete() {
      return this.notices.has("");
    }

    close() {
      clearTimeout(this.timer);
      this.socket.onclose = null;
      this.socket.close();
    }

    setFollowing(isOn) {
      if (this.follow) {
        this.follow.checked = isOn;
      }

      this.show(isOn);
    }

    receive(batch) {
      batch.filter(line => !line.at).forEach(line => this.notices.add(line.text));
      this.held = this.held.concat(batch.filter(line => line.at));
      if (this.held.length > maxLines) {
        this.held = this.held.sort((a, b) => (a.at > b.at) - (a.at < b.at)).slice(-maxLines);
        this.isCut = true;
      }

      // A burst comes in many small batches, and each would cost a layout.
      this.timer ??= setTimeout(() => this.flush(), 100);
    }

    flush() {
      clearTimeout(this.timer);
      this.timer = null;
      this.pauseIfScrolledUp();
      this.show(this.follow ? this.follow.checked : this.isAtEnd);
      if (this.isComplete) {
        this.showTime();
      }
    }

    pauseIfScrolledUp() {
      if (this.follow?.checked && this.lines.scrollTop < this.endTop && !this.isAtEnd) {
        this.setFollowing(false);
      }
    }

    show(scrollsToEnd) {
      if (!this.isPaused) {
        this.held.splice(0).forEach(line => this.insert(line));
      }

      if (scrollsToEnd) {
        this.lines.scrollTop = this.lines.scrollHeight;
        this.endTop = this.lines.scrollTop;
      }

      const cut = this.isCut && `Only the newest ${maxLines} lines are shown.`;
      const summary = [this.state(), cut, this.scope()].filter(Boolean).join(" ");
      const text = [summary, ...this.notices].filter(Boolean).join("\n");
      if (this.status.textContent !== text) {
        this.status.textContent = text;
      }
    }

    state() {
      const isEmpty = this.lines.childElementCount === 0;
      if (this.isComplete) {
        return isEmpty ? "None found in this time range." : "";
      }

      if (this.isClosed) {
        return `The connection has ended. ${this.follow ? "Turn on Follow" : "Close and open the log"} to read on.`;
      }

      if (!this.isLive) {
        return "Reading…";
      }

      if (this.isPaused) {
        return this.held.length ? "Paused; there are new lines." : "Paused.";
      }

      const isUnread = [...this.notices].some(Boolean);
      return isEmpty && !isUnread && (this.term ? "No line has matched so far." : "No lines so far.");
    }

    scope() {
      const start = this.term ? "The search reads the last 10,000 lines" : "It starts with the last 100 lines";
      const more = document.getElementById("range") ? " Choose a time range for older lines and removed tasks." : "";
      return this.follow && `${start} of each task.${more}`;
    }

    insert({ task, at, text, isError }) {
      const line = document.createElement("span");
      line.append(element("b", `${clock.format(new Date(at))} ${task}`), " ", ...highlighted(text, this.term));
      line.className = isError ? "error" : "";
      line.dataset.at = at;
      const place = this.shown.findLastIndex(other => other.at <= at) + 1;
      this.lines.insertBefore(line, this.shown[place]?.line ?? null);
      this.shown.splice(place, 0, { at, line });
      if (this.shown.length > maxLines) {
        this.shown.shift().line.remove();
        this.isCut = true;
      }
    }

    // Scrolls to the last line up to the URL's time, or to the end.
    showTime() {
      const { lines, at } = this;
      const line = at && [...lines.children].findLast(child => new Date(child.dataset.at) <= new Date(at));
      line?.classList.add("at");
      lines.scrollTop = line ? line.offsetTop - lines.clientHeight / 2 : lines.scrollHeight;

      // A process flushes its standard output as it exits, which must not push its error out of sight.
      const error = this.isBeforeExit && this.shown.findLast(other => other.line.className === "error");
      if (error && new Date(this.shown.at(-1).at) - new Date(error.at) < 1000) {
        lines.scrollTop = error.line.offsetTop - lines.clientHeight / 2;
      }
    }
  }

  function read(log) {
    readers.get(log)?.close();
    readers.delete(log);
    if (log.open && log.isConnected) {
      readers.set(log, new LogReader(log));
    }
  }

  function readOpenLogs() {
    for (const log of new Set([...readers.keys(), ...document.querySelectorAll("[data-log]")])) {
      if (!log.open || !log.isConnected || readers.get(log)?.id !== log.id) {
        read(log);
      }
    }
  }

  // The search is in the URL, and stays when the time range changes.
  function keepSearch(term) {
    function withTerm(address) {
      const url = new URL(address);
      url.searchParams.delete("find");
      if (term) {
        url.searchParams.set("find", term);
      }

      return url;
    }

    history.replaceState(null, "", withTerm(location.href));
    document.querySelectorAll("#range a").forEach(link => link.href = withTerm(link.href));
  }

  let typing = 0;
  document.addEventListener("input", ({ target }) => {
    const log = target.closest("[data-log]");
    const reader = readers.get(log);
    if (!reader) {
      return;
    }

    if (target !== reader.follow) {
      clearTimeout(typing);
      typing = setTimeout(() => read(log), 400);
      keepSearch(target.value);
    } else if (reader.isClosed) {
      read(log);
    } else {
      reader.setFollowing(target.checked);
    }
  });
  document.addEventListener("scroll", () => readers.forEach(reader => reader.pauseIfScrolledUp()), true);
  document.addEventListener("toggle", readOpenLogs, true);
  document.addEventListener("rendered", readOpenLogs);
  document.addEventListener("reconnected", () => {
    [...readers].filter(([, reader]) => reader.isClosed && !reader.isComplete).forEach(([log]) => read(log));
  });

  const search = document.querySelector("#log [type=search]");
  const term = new URLSearchParams(location.search).get("find");
  if (search && term) {
    search.value = term;
    search.closest("details").open = true;
    keepSearch(term);
  }

  readOpenLogs();
})();
