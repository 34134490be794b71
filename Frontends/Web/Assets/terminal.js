// Connects xterm.js to a shell in a task. Binary messages are terminal data. Text is "ROWS COLUMNS" from the page, and the status from the server.
"use strict";
(() => {
  const chunkBytes = 4096;
  const box = document.getElementById("terminal");
  const status = document.getElementById("terminal-status");
  const connect = document.getElementById("terminal-connect");
  const terminal = new Terminal({ fontFamily: "ui-monospace, monospace", fontSize: 14, scrollback: 5000 });
  const fit = new FitAddon.FitAddon();
  let socket;

  const send = message => socket?.readyState === WebSocket.OPEN && socket.send(message);
  const sendSize = () => send(`${terminal.rows} ${terminal.cols}`);
  function sendInput(bytes) {
    for (let at = 0; at < bytes.length; at += chunkBytes) {
      send(bytes.subarray(at, at + chunkBytes));
    }
  }

  function open() {
    let ending = "The connection was lost.";
    connect.hidden = true;
    status.textContent = "Connecting…";
    socket = new WebSocket(`${location.origin.replace(/^http/, "ws")}${location.pathname}/socket`);
    socket.binaryType = "arraybuffer";
    socket.onopen = sendSize;
    socket.onmessage = ({ data }) => {
      if (typeof data === "string") {
        ending = data;
      } else {
        status.textContent = "Connected.";

        // A browser buffers without limit, so the server waits for these acknowledgements.
        terminal.write(new Uint8Array(data), () => send("ack"));
      }
    };
    socket.onclose = () => {
      status.textContent = ending;
      connect.hidden = false;
    };
    terminal.focus();
  }

  terminal.loadAddon(fit);
  terminal.open(box);
  terminal.onData(text => sendInput(new TextEncoder().encode(text)));
  terminal.onBinary(text => sendInput(Uint8Array.from(text, c => c.charCodeAt(0))));
  terminal.onResize(sendSize);
  fit.fit();
  new ResizeObserver(() => fit.fit()).observe(box);
  connect.onclick = open;

  // A link on another site must not start a shell.
  if (document.referrer.startsWith(`${location.origin}/`)) {
    open();
  }
})();
