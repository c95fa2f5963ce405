// Opens and inspects the pages that `just page-test` has written into the folder PAGES.

import { join } from "node:path";

const folder = process.env.PAGES ?? "pages";
export const file = (name) => join(folder, `${name}.html`);

// Opens a page. Returns a list that collects errors, warnings and network requests.
export async function open(page, name) {
  const problems = [];
  page.on("console", (message) => ["error", "warning"].includes(message.type()) && problems.push(message.text()));
  page.on("pageerror", (error) => problems.push(error.message));
  page.on("request", (request) => !request.url().startsWith("file:") && !request.url().startsWith("data:") && problems.push(request.url()));
  await page.goto(`file://${file(name)}`);
  await settled(page);
  return problems;
}

export const settled = (page) => page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(done, 30)))));
const span = async (page) => (await page.locator("#span").textContent()).trim();
export const messages = async (page) => Number((await span(page)).match(/([\d,]+) messages/)[1].replaceAll(",", ""));

// Counts the pixels of a canvas that have about this colour of the style sheet.
export const pixels = (page, canvas, property) => page.evaluate(([canvas, property]) => {
  const probe = document.createElement("canvas").getContext("2d");
  probe.fillStyle = getComputedStyle(document.documentElement).getPropertyValue(`--${property}`).trim();
  probe.fillRect(0, 0, 1, 1);
  const wanted = probe.getImageData(0, 0, 1, 1).data;
  const { width, height } = canvas = document.querySelector(canvas);
  const { data } = canvas.getContext("2d").getImageData(0, 0, width, height);
  let count = 0;
  for (let at = 0; at < data.length; at += 4) {
    if (Math.abs(data[at] - wanted[0]) + Math.abs(data[at + 1] - wanted[1]) + Math.abs(data[at + 2] - wanted[2]) < 12) count++;
  }
  return count;
}, [canvas, property]);

export async function key(page, ...names) {
  for (const name of names) await page.locator("#diagram").press(name);
  await settled(page);
}
