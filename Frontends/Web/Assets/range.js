// The time range of a page: its form takes local times, and links to other pages keep it.
"use strict";
(() => {
  const bar = document.getElementById("range");
  if (!bar) {
    return;
  }

  const clock = new Intl.DateTimeFormat("sv", { dateStyle: "short", timeStyle: "short" });
  for (const field of bar.querySelectorAll("[data-time]")) {
    field.value = clock.format(new Date(field.dataset.time)).replace(" ", "T");
  }

  bar.addEventListener("submit", event => {
    event.preventDefault();
    const parameters = new URLSearchParams(location.search);
    ["range", "at", "page", "newest", "unzoomed"].forEach(name => parameters.delete(name));
    for (const field of bar.querySelectorAll("input")) {
      parameters.set(field.name, new Date(field.value).toISOString());
    }

    location.search = parameters;
  });

  const hasRanges = /^\/((services|stacks|nodes|routes)\/[^/]+|events|backups)$/;
  function keepRange(event) {
    const link = event.target.closest("a[href^='/']");
    if (link && bar.dataset.range && hasRanges.test(link.pathname) && !/[?&](from|range)=/.test(link.search)) {
      link.search += `${link.search && "&"}${bar.dataset.range}`;
    }
  }

  document.addEventListener("pointerdown", keepRange);
  document.addEventListener("click", keepRange);
})();
