// Tests of the view "Incident", with real runs. In `drill`, us-east-1 is down from minute 65 to minute 125 of three hours.

import { readFileSync, statSync } from "node:fs";
import { expect, test } from "@playwright/test";
import { file, key, messages, open, pixels, settled } from "./support.js";

const mark = (page, text) => page.locator("#steps tbody tr", { hasText: text }).first();

// The place of a minute of the whole drill, in the chart of the last region.
async function placeOf(page, minute) {
  const box = await page.locator("#incident-chart").boundingBox();
  const end = await page.evaluate(() => JSON.parse(document.getElementById("run").textContent).end);
  return [box.x + 96 + ((box.width - 104) * minute * 60e9) / end, box.y + box.height - 60];
}

test("a drill of three hours is small, and opens on its regions and marks", async ({ page }) => {
  expect(statSync(file("drill")).size).toBeLessThan(5e6);
  const problems = await open(page, "drill");
  await expect(page.locator("#diagram")).toBeHidden();
  await expect(page.locator("#services td:first-child")).toHaveText(["all clients", "clients in us-east-1", "clients in us-west-2"]);
  await expect(page.locator("#services td").nth(1)).toHaveText(/^9\d(\.\d+)? % \(\d\.\d nines\)$/);
  expect(await page.locator("#steps .kind").allTextContents())
    .toEqual(expect.arrayContaining(["fault", "detection", "promotion", "DNS", "alert", "failback"]));
  await expect(mark(page, "region-outage us-east-1")).toContainText("1 h 5 min 0.000 s");
  await expect(mark(page, "FastBurn")).toContainText(/min.* after the fault/);
  await page.mouse.move(...await placeOf(page, 65.5));
  await expect(page.locator("#reading")).toContainText(/us-west-2.*: 0 of \d+ requests succeeded/);
  await page.mouse.move(...await placeOf(page, 30));
  await expect(page.locator("#reading")).toContainText(/: (\d+) of \1 requests succeeded; median/);
  await page.setViewportSize({ width: 390, height: 900 });
  await settled(page);
  expect(await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth)).toBeLessThanOrEqual(0);
  expect(problems).toEqual([]);
});

test("dragging and the buttons zoom into the incident", async ({ page }) => {
  await open(page, "drill");
  const failures = () => pixels(page, "#incident-chart", "down");
  const whole = await failures();
  expect(whole).toBeGreaterThan(100);
  await page.mouse.move(...await placeOf(page, 10));
  await page.mouse.down();
  await page.mouse.move(...await placeOf(page, 50));
  await page.mouse.up();
  expect(await failures()).toBe(0);
  await page.locator("#episodes button", { hasText: "1 h 5 min" }).click();
  expect(await failures()).toBeGreaterThan(whole * 5);
  await expect(page.locator("#steps")).not.toContainText("fails back");
});

test("one click on a mark shows its event, with causes whose times cover no text", async ({ page }) => {
  const problems = await open(page, "drill");
  await mark(page, "fails over from").locator("button").click();
  await expect(page.locator("#panel pre").first()).toHaveText("fails over from us-east-1");
  expect(await messages(page)).toBeGreaterThan(20);
  expect(await page.locator("#panel li time").evaluateAll((times) => times.length > 1 && times.every((time) => time.scrollWidth <= time.clientWidth))).toBe(true);
  await page.locator("#to-incident").click();
  await expect(page.locator("#incident-chart")).toBeVisible();
  expect(problems).toEqual([]);
});

test("a time without recorded messages says so, and has the command that records it", async ({ page }) => {
  await open(page, "drill");
  await page.mouse.click(...await placeOf(page, 30));
  await settled(page);
  expect(await pixels(page, "#diagram", "fail-soft")).toBeGreaterThan(200_000);
  const [, from, to] = (await page.locator("#excerpts-command").textContent()).match(/burn-rate --seed 1 --format html --messages ([\d.]+)s\.\.([\d.]+)s/);
  expect(Math.abs(from - 1800) + Math.abs(to - 1800)).toBeLessThan(30);
  await key(page, "0");
  await expect(page.locator("#excerpts-note")).toContainText(`has ${(await messages(page)).toLocaleString("en")} of the run's`);
  await expect(page.locator("#filters")).not.toContainText("not delivered");
});

test("a minimized failure opens on all its messages", async ({ page }) => {
  const problems = await open(page, "minimized");
  await expect(page.locator("#incident")).toBeHidden();
  await expect(page.locator("#excerpts")).toBeHidden();
  await expect(page.locator("#panel")).toContainText("Causes");
  expect(await pixels(page, "#diagram", "violation")).toBeGreaterThan(400);
  await page.locator("#to-incident").click();
  await expect(mark(page, "becomes leader")).toBeVisible();
  // Its read is stale, and the write is not lost.
  await expect(page.locator("#lost")).toHaveCount(0);
  expect(problems).toEqual([]);
});

test("markup in a milestone is escaped", async ({ page }) => {
  await open(page, "markup");
  await page.locator("#to-incident").click();
  await expect(mark(page, "<img src=x")).toBeVisible();
  expect(await page.locator("img").count()).toBe(0);
});

test("times carry into minutes, and nines are never rounded up", () => {
  const source = readFileSync(new URL("../page/format.js", import.meta.url), "utf8");
  const [formatTime, formatNines] = new Function(`${source}; return [formatTime, formatNines];`)();
  expect([formatTime(59.9996e9, 3), formatTime(10752.211e9, 0), formatTime(90_000e9, 0)]).toEqual(["1 min 0.000 s", "2 h 59 min 12 s", "1 d 1 h"]);
  expect([0, 1000, 1001, 500_000].map((bad) => formatNines(bad, 1e6))).toEqual(["100 %", "99.9 % (3.0 nines)", "99.89 % (2.9 nines)", "50 %"]);
});
