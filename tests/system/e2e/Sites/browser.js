#!/usr/bin/env node
// usage: browser.js SOCKET
// Runs Chromium with one profile for each person, and serves the requests of the class Browser on a Unix socket.
const { execFileSync } = require("node:child_process");
const { createServer } = require("node:http");
const { json } = require("node:stream/consumers");
const { chromium } = require("playwright-core");
const { users } = require("./Providers/accounts.json");

const pages = new Map();
const commands = { open, click, echo, screenshot };

async function main() {
  const browser = await chromium.launch({
    executablePath: execFileSync("sh", ["-c", "command -v chromium"], { encoding: "utf8" }).trim(),
    args: ["--no-proxy-server", "--disable-gpu"],
  });
  createServer(async (request, response) => {
    const { command, person, argument, user } = await json(request);
    if (!pages.has(person)) {
      pages.set(person, await browser.newPage());
    }

    const page = pages.get(person);
    try {
      response.end(JSON.stringify(await commands[command](page, argument, user)));
    } catch (error) {
      response.statusCode = 500;
      response.end(`${error.message}\n${page.url()}\n${await page.innerText("body").catch(String)}`);
    }
  }).listen(process.argv[2], () => console.log("ready"));
}

function open(page, url, user) {
  return navigate(page, user, () => page.goto(url));
}

function click(page, linkText, user) {
  return navigate(page, user, () => page.getByRole("link", { name: linkText }).click());
}

// Starts a navigation, completes the provider's pages as a user, and returns the first page outside the provider.
async function navigate(page, userName, start) {
  let status;
  const recordStatus = response => {
    status = response.request().isNavigationRequest() ? response.status() : status;
  };
  page.on("response", recordStatus);
  try {
    await start();
    await page.waitForLoadState();
    const passwordPrompts = await completeProviderPages(page, users.find(user => user.name === userName));
    return { url: page.url(), status, text: await page.innerText("body"), passwordPrompts };
  } finally {
    page.off("response", recordStatus);
  }
}

async function completeProviderPages(page, user) {
  const password = page.locator("#password");
  const continueButton = page.getByRole("button", { name: "Continue" });
  const deadline = Date.now() + 60_000;
  let passwordPrompts = 0;
  while (new URL(page.url()).hostname.startsWith("id.")) {
    if (Date.now() > deadline) {
      throw new Error("The browser is still at the provider.");
    } else if (await password.isVisible()) {
      passwordPrompts++;
      await page.fill("#username", user.name);
      await password.fill(user.password);
      await password.press("Enter");
      await password.waitFor({ state: "hidden" });
    } else if (await continueButton.isVisible()) {
      // Glewlwyd asks the user to confirm the account.
      await continueButton.click();
      await continueButton.waitFor({ state: "hidden" });
    } else {
      await page.waitForTimeout(100);
    }
  }

  await page.waitForLoadState();
  return passwordPrompts;
}

// Opens a WebSocket from the current page. Returns the reply to the message "hello", "failed" or "timed out".
function echo(page, url) {
  return page.evaluate(target => new Promise(resolve => {
    const socket = new WebSocket(target);
    socket.onopen = () => socket.send("hello");
    socket.onmessage = async ({ data }) => resolve(await new Response(data).text());
    socket.onerror = socket.onclose = () => resolve("failed");

    // Chromium would wait minutes for a connection that the node has sent to a deleted pod.
    setTimeout(() => {
      resolve("timed out");
      socket.close();
    }, 10_000);
  }), url);
}

async function screenshot(page, path) {
  await page.screenshot({ path });
  return path;
}

main();
