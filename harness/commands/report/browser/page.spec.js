// Tests of the HTML page in a real browser, with synthetic runs of 1,000 to 100,000 events.
// `just page-test` first writes the pages into the folder PAGES.

import { readFileSync } from "node:fs";
import { expect, test } from "@playwright/test";
import { file, key, messages, open, pixels, settled } from "./support.js";

for (const theme of ["light", "dark"]) {
  test(`opens without an error or a request, ${theme}`, async ({ browser }) => {
    const page = await browser.newPage({ colorScheme: theme });
    const problems = await open(page, "small");
    await expect(page.locator("html")).toHaveAttribute("data-theme", theme);
    expect(await page.locator(".u-wrap").count()).toBeGreaterThanOrEqual(3);
    await page.locator("#theme").click();
    await expect(page.locator("html")).toHaveAttribute("data-theme", theme === "dark" ? "light" : "dark");
    await settled(page);
    expect(problems).toEqual([]);
    await page.close();
  });
}

test("conflicting operations are visible in the diagram, the timeline and the panel", async ({ page }) => {
  await open(page, "small");
  await expect(page.locator(".badge")).toHaveText("VIOLATED");
  await expect(page.locator(".summary")).toContainText("had been overwritten");
  await expect(page.locator(".timeline .conflicting")).toHaveCount(2);
  expect(await pixels(page, "#diagram", "violation")).toBeGreaterThan(400);
  await page.locator(".timeline .conflicting button").last().click();
  await expect(page.locator("#panel h2")).toContainText("read 0 → 1");
  await expect(page.locator("#panel")).toContainText("conflicting");
});

test("keys, buttons and the wheel zoom and pan", async ({ page }) => {
  await open(page, "middle");
  await key(page, "0");
  const all = await messages(page);
  expect(all).toBeGreaterThan(3000);
  await key(page, "+", "+", "+", "+");
  const some = await messages(page);
  expect(some).toBeLessThan(all / 3);
  const before = await page.locator("#time-from").inputValue();
  await key(page, "ArrowRight");
  expect(Number(await page.locator("#time-from").inputValue())).toBeGreaterThan(Number(before));
  const box = await page.locator("#diagram").boundingBox();
  await page.mouse.move(box.x + box.width / 2, box.y + 150);
  await page.keyboard.down("Control");
  await page.mouse.wheel(0, -300);
  await page.keyboard.up("Control");
  await settled(page);
  expect(await messages(page)).toBeLessThan(some);
  const from = await page.locator("#time-from").inputValue();
  await page.mouse.down();
  await page.mouse.move(box.x + box.width / 2 + 200, box.y + 150, { steps: 4 });
  await page.mouse.up();
  await settled(page);
  expect(Number(await page.locator("#time-from").inputValue())).toBeLessThan(Number(from));
  await page.locator("#to-whole").click();
  await settled(page);
  expect(await messages(page)).toBe(all);
});

test("filters hide nodes, kinds of messages and events without a text, and the time range can be typed", async ({ page }) => {
  await open(page, "small");
  await key(page, "0");
  const all = await messages(page);
  const chip = (text) => page.locator("#filters label", { hasText: text });
  await chip("n2").click();
  await settled(page);
  const fewer = await messages(page);
  expect(fewer).toBeLessThan(all);
  await chip("n2").click();
  expect(await pixels(page, "#diagram", "lost")).toBeGreaterThan(20);
  await chip("lost: the link is cut").click();
  await settled(page);
  expect(await pixels(page, "#diagram", "lost")).toBe(0);
  await chip("lost: the link is cut").click();
  await page.locator("#filters input[type=search]").fill("number: 7,");
  await settled(page);
  expect(await messages(page)).toBeLessThan(all / 10);
  await page.locator("#filters input[type=search]").fill("");
  await page.locator("#time-to").fill("0.01");
  await page.locator("#time-to").press("Enter");
  await settled(page);
  expect(await messages(page)).toBeLessThan(all / 2);
});

test("a click on an arrow shows the message, its causes and the state of its node", async ({ page }) => {
  await open(page, "small");
  await page.locator("#filters input[type=search]").fill("Token");
  await page.locator("#time-from").fill("0.010");
  await page.locator("#time-from").press("Enter");
  await page.locator("#time-to").fill("0.016");
  await page.locator("#time-to").press("Enter");
  await settled(page);
  const box = await page.locator("#diagram").boundingBox();
  let text = "";
  for (let x = 160; x < box.width - 20 && !text.includes("Causes"); x += 7) {
    await page.mouse.click(box.x + x, box.y + 120);
    await settled(page);
    text = await page.locator("#panel").textContent();
  }
  expect(text).toContain("Token {");
  expect(text).toContain("Causes");
  await expect(page.locator("#panel pre.state")).toContainText("Passer {");
  expect(await pixels(page, "#diagram", "accent")).toBeGreaterThan(30);
});

test("keys select events and causes, and the selection is announced to screen readers", async ({ page }) => {
  await open(page, "small");
  for (let tabs = 0; tabs < 60; tabs++) {
    await page.keyboard.press("Tab");
    if (await page.evaluate(() => document.activeElement.id) === "diagram") break;
  }
  await expect(page.locator("#diagram")).toBeFocused();
  await page.keyboard.press("n");
  await page.keyboard.press("n");
  await settled(page);
  const first = await page.locator("#announcement").textContent();
  expect(first).not.toBe("");
  const shown = await page.locator("#panel").textContent();
  await page.keyboard.press("u");
  await settled(page);
  expect(await page.locator("#panel").textContent()).not.toBe(shown);
  await page.keyboard.press("Escape");
  await expect(page.locator("#panel h2")).toHaveText("Nothing selected");
});

test("markup in messages, operations, states and names is escaped", async ({ page }) => {
  const problems = await open(page, "markup");
  await key(page, "n", "n", "n");
  await page.locator(".timeline .conflicting button").first().click();
  await key(page, "0");
  await page.mouse.move(600, 600);
  await settled(page);
  expect(await page.evaluate(() => window.broken)).toBeUndefined();
  expect(await page.locator("img").count()).toBe(0);
  await expect(page.locator("body")).toContainText("<img src=x onerror='window.broken = 2'>");
  expect(problems).toEqual([]);
});

test("nothing is wider than the page, on desktops and phones", async ({ page }) => {
  for (const width of [1440, 1024, 390]) {
    await page.setViewportSize({ width, height: 900 });
    await open(page, "small");
    expect(await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth)).toBeLessThanOrEqual(0);
  }
});

test("a hundred thousand events stay usable", async ({ page }) => {
  const problems = await open(page, "large");
  await key(page, "0");
  await expect(page.locator("#span")).toContainText("too many for arrows");
  const frames = await page.evaluate(async () => {
    const times = [];
    for (const key of [..."0+++-+--", "ArrowLeft", "ArrowRight", "ArrowRight"]) {
      const begun = performance.now();
      document.getElementById("diagram").dispatchEvent(new KeyboardEvent("keydown", { key }));
      await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
      times.push(performance.now() - begun);
    }
    return times.sort((one, other) => one - other);
  });
  console.log(`      frames at ${Math.round(readFileSync(file("large")).length / 1e5) / 10} MB: median ${frames[5].toFixed(0)} ms, slowest ${frames.at(-1).toFixed(0)} ms`);
  expect(frames[5]).toBeLessThan(1000);
  expect(problems).toEqual([]);
});
