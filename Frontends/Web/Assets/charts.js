// The server draws the charts. This adds local times, the values under the pointer, and zoom. Times are Unix seconds.
"use strict";
(() => {
  const minDragPixels = 8;
  const labelPixels = 75;
  const tickSteps = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10800, 21600, 43200, 86400];
  const clock = new Intl.DateTimeFormat("sv", { dateStyle: "short", timeStyle: "medium" });
  const unzoomed = new URLSearchParams(location.search).get("unzoomed");
  const tip = overlay("chart-tip");
  const cursor = overlay("chart-cursor");
  tip.role = "status";

  // The times that live charts are zoomed to.
  let zoom = null;
  // The chart that is pointed at, the place in it from 0 to 1, and the place where a drag has begun.
  let pointer = null;

  const section = () => document.getElementById("charts");
  const isStored = () => "stored" in section().dataset;
  const timeOf = age => section().dataset.end - age;
  const format = time => clock.format(time * 1000);
  const clamp = (value, min, max) => Math.max(min, Math.min(max, value));
  const chartOf = event => event.target.closest?.(".charts svg");
  const spanOf = chart => zoom ?? [timeOf(chart.dataset.seconds), timeOf(0)];

  function overlay(id) {
    return document.body.appendChild(Object.assign(document.createElement("div"), { id, hidden: true }));
  }

  function timeAt(chart, place) {
    const [from, to] = spanOf(chart);
    return from + place * (to - from);
  }

  function placeOf(chart, event) {
    const box = chart.getBoundingClientRect();
    return clamp((event.clientX - box.left) / box.width, 0, 1);
  }

  function* labelsOf(chart) {
    const [from, to] = spanOf(chart);
    const least = (to - from) * labelPixels / chart.clientWidth;
    const step = tickSteps.find(seconds => seconds >= least) ?? Math.ceil(least / 86400) * 86400;
    const offset = new Date(from * 1000).getTimezoneOffset() * 60;
    for (let time = Math.ceil((from - offset) / step) * step + offset; time <= to; time += step) {
      const [date, hour] = format(time).split(" ");
      const isDay = step >= 86400 || hour === "00:00:00";
      const label = document.createElement("span");
      label.textContent = isDay ? date.slice(5) : hour.slice(0, step < 60 ? 8 : 5);
      label.style.left = `min(${100 * (time - from) / (to - from)}%, 100% - 1.5em)`;
      yield label;
    }
  }

  function draw() {
    for (const chart of document.querySelectorAll(".charts svg")) {
      const [from, to] = spanOf(chart);
      const scale = 100 / chart.dataset.seconds;
      chart.setAttribute("viewBox", `${100 - (timeOf(0) - from) * scale} 0 ${(to - from) * scale} 100`);
      chart.nextElementSibling.replaceChildren(...labelsOf(chart));
    }

    document.getElementById("reset-zoom")?.toggleAttribute("hidden", !zoom && unzoomed === null);
    point(pointer?.chart.isConnected ? pointer : null);
  }

  function readingsOf(line) {
    return JSON.parse(line.dataset.readings).map(([from, to, text]) => ({ from: timeOf(from), to: timeOf(to), text }));
  }

  function describe({ chart, place }) {
    const time = timeAt(chart, place);
    const pixel = timeAt(chart, place + 1 / chart.clientWidth) - time;
    const distance = reading => Math.max(reading.from - time, time - reading.to, 0);
    const reach = Math.max(3 * pixel, isStored() ? 0 : 5);
    const rows = [format(time)];
    for (const line of chart.querySelectorAll("path")) {
      const [near] = readingsOf(line).filter(r => distance(r) <= reach).sort((a, b) => distance(a) - distance(b));
      if (near) {
        rows[0] = format(near.from) + (near.to > near.from ? ` to ${format(near.to).split(" ")[1]}` : "");
      }

      rows.push(`${line.dataset.name ?? ""} ${near?.text ?? "no sample"}`.trim());
    }

    const marks = [...chart.querySelectorAll("[data-age]")]
      .filter(mark => Math.abs(timeOf(mark.dataset.age) - time) <= 5 * pixel);
    rows.push(...marks.slice(0, 3).map(mark => mark.dataset.text));
    return rows.concat(marks.length > 3 ? `and ${marks.length - 3} more` : []).join("\n");
  }

  function point(next) {
    pointer = next;
    tip.hidden = cursor.hidden = !pointer;
    if (!pointer) {
      return;
    }

    const { chart, place, start = place } = pointer;
    const box = chart.getBoundingClientRect();
    cursor.style.left = `${box.left + Math.min(start, place) * box.width}px`;
    cursor.style.width = `${Math.abs(place - start) * box.width}px`;
    cursor.style.top = tip.style.top = `${box.top}px`;
    cursor.style.height = `${box.height}px`;
    tip.textContent = describe(pointer);
    const left = box.left + place * box.width + (place > 0.5 ? -tip.offsetWidth - 10 : 10);
    tip.style.left = `${clamp(left, 0, document.documentElement.clientWidth - tip.offsetWidth)}px`;
  }

  // Stored minutes are read again, since a long range has fewer of them. Live charts have all their samples.
  function zoomTo(chart, ...places) {
    const [from, to] = places.map(place => timeAt(chart, clamp(place, 0, 1))).sort((a, b) => a - b);
    if (!isStored()) {
      zoom = [Math.min(from, to - 10), to];
      draw();
      return;
    }

    const parameters = new URLSearchParams(location.search);
    ["range", "at", "page", "newest"].forEach(name => parameters.delete(name));
    parameters.set("from", new Date(Math.floor(from / 60) * 60000).toISOString());
    parameters.set("to", new Date(Math.ceil(to / 60) * 60000).toISOString());
    parameters.set("unzoomed", unzoomed ?? location.search);
    location.assign(`?${parameters}#${chart.parentElement.id}`);
  }

  function reset() {
    zoom = null;
    draw();
    if (unzoomed !== null) {
      location.search = unzoomed;
    }
  }

  // Moves to the next value or mark.
  function step(chart, place, direction) {
    const [from, to] = spanOf(chart);
    const values = readingsOf(chart.querySelector("path")).map(reading => (reading.from + reading.to) / 2);
    const marks = [...chart.querySelectorAll("[data-age]")].map(mark => timeOf(mark.dataset.age));
    const [next = place] = [...values, ...marks].map(time => (time - from) / (to - from))
      .filter(other => other >= 0 && other <= 1 && (other - place) * direction > 0)
      .sort((a, b) => (a - b) * direction);
    point({ chart, place: next });
  }

  document.addEventListener("pointerdown", event => {
    const chart = event.button === 0 && chartOf(event);
    point(chart ? { chart, place: placeOf(chart, event), start: placeOf(chart, event) } : null);
  });
  document.addEventListener("pointermove", event => {
    const start = event.buttons ? pointer?.start : undefined;
    const chart = start === undefined ? chartOf(event) : pointer.chart;
    point(chart ? { chart, place: placeOf(chart, event), start } : null);
  });
  document.addEventListener("pointerup", () => {
    if (pointer?.start === undefined) {
      return;
    }

    const { chart, place, start } = pointer;
    point({ chart, place });
    if (Math.abs(place - start) * chart.clientWidth >= minDragPixels) {
      zoomTo(chart, start, place);
    }
  });
  document.addEventListener("keydown", event => {
    const chart = chartOf(event);
    const place = chart && pointer?.chart === chart ? pointer.place : 1;
    const action = {
      ArrowLeft: () => step(chart, place, -1),
      ArrowRight: () => step(chart, place, 1),
      "+": () => zoomTo(chart, place / 2, (place + 1) / 2),
      Escape: reset,
    }[event.key];
    if (chart && action && !event.ctrlKey && !event.metaKey && !event.altKey) {
      event.preventDefault();
      action();
    }
  });
  document.addEventListener("click", event => event.target.id === "reset-zoom" && reset());
  document.addEventListener("focusout", () => pointer?.start === undefined && point(null));
  document.addEventListener("pointercancel", () => point(null));
  document.addEventListener("scroll", () => point(pointer));
  document.addEventListener("rendered", draw);
  addEventListener("resize", draw);
  addEventListener("load", () => document.querySelector("figure:target svg")?.focus());
  draw();
})();
