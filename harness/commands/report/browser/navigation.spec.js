// Tests of the ways through the page of a run: lines, labels, keys and the address.

import { expect, test } from "@playwright/test";
import { open, pixels, settled } from "./support.js";

const line = (page, text) => page.locator(".timeline button", { hasText: text }).first();
const range = (page) => Promise.all(["from", "to"].map(async (end) => Number(await page.locator(`#time-${end}`).inputValue())));

test("a line of the timeline selects its own event, and zooms to it", async ({ page }) => {
  const problems = await open(page, "minimized");
  await line(page, "fault isolate n3").click();
  await expect(page.locator("#panel h2")).toContainText("isolate");
  await line(page, /n1\s+became leader/).click();
  await expect(page.locator("#panel h2")).toHaveText("n1, event");
  await expect(page.locator("#panel pre").first()).toContainText(/BecameLeader|became leader/);
  const [from, to] = await range(page);
  expect([from < 0.436, 0.436 < to, to - from < 0.1]).toEqual([true, true, true]);
  expect(problems).toEqual([]);
});

test("keys work after loading and after a click, but not in a field", async ({ page }) => {
  await open(page, "minimized");
  const title = () => page.locator("#panel").textContent();
  for (const prepare of [async () => {}, () => page.locator("#zoom-in").click(), () => page.locator("#panel li button").nth(1).click()]) {
    await prepare();
    await settled(page);
    const before = await title();
    await page.keyboard.press("p");
    await expect.poll(title).not.toBe(before);
  }
  await page.locator("#filters input[type=search]").pressSequentially("n0");
  await expect(page.locator("#filters input[type=search]")).toHaveValue("n0");
});

test("a few tabs lead from the diagram to the faults", async ({ page }) => {
  await open(page, "middle");
  await page.locator("#diagram").press("Escape");
  await expect(page.locator("#list tbody tr").nth(20)).toBeAttached();
  let tabs = 0;
  while (!await page.evaluate(() => document.activeElement.textContent === "Faults") && tabs++ < 20) await page.keyboard.press("Tab");
  expect(tabs).toBeLessThan(10);
});

test("keys zoom into the incident, and a label leads to its event, which is on the screen", async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 600 });
  await open(page, "drill");
  const marks = () => page.locator("#steps tbody tr").count();
  const all = await marks();
  for (const key of "++++") await page.keyboard.press(key);
  expect(await marks()).toBeLessThan(all);
  await page.keyboard.press("0");
  expect(await marks()).toBe(all);
  expect(await pixels(page, "#incident-chart", "violation")).toBeGreaterThan(50);

  await page.locator("#episodes button", { hasText: "1 h 5 min" }).click();
  const chart = page.locator("#incident-chart");
  await chart.scrollIntoViewIfNeeded();
  const box = await chart.boundingBox();
  const hits = [];
  for (let x = 100; x < box.width; x += 12) {
    await page.mouse.move(box.x + x, box.y + 11);
    if ((await page.locator("#reading").textContent()).includes("region-outage")) hits.push(x);
  }
  expect(hits.length).toBeGreaterThan(4);
  await page.mouse.click(box.x + hits.at(-1), box.y + 11);
  await expect(page.locator("#panel h2")).toContainText("region-outage");

  await page.locator("#to-incident").click();
  await page.locator("#steps tbody tr", { hasText: "fails over from" }).first().locator("button").click();
  await settled(page);
  // The ring around the selected event is the lowest pixel in the colour of the selection.
  const ring = await page.locator("#diagram").evaluate((canvas) => {
    const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
    const rows = [];
    for (let at = 0; at < data.length; at += 4) if (data[at] === 0x0b && data[at + 1] === 0x62) rows.push(Math.floor(at / 4 / canvas.width));
    return rows.some((row) => 0 < canvas.getBoundingClientRect().top + row && canvas.getBoundingClientRect().top + row < innerHeight);
  });
  expect(ring).toBe(true);
});

test("a reload and Back keep the view", async ({ page }) => {
  const problems = await open(page, "minimized");
  await page.locator("#theme").click();
  await page.locator("#filters label", { hasText: "n2" }).click();
  await line(page, "fault isolate n3").click();
  await settled(page);
  const first = await range(page);
  await line(page, /n1\s+became leader/).click();
  await page.reload();
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
  await expect(page.locator("#panel h2")).toHaveText("n1, event");
  await expect(page.locator("#filters label", { hasText: "n2" }).locator("input")).not.toBeChecked();
  await page.goBack();
  await expect(page.locator("#panel h2")).toContainText("isolate");
  expect(await range(page)).toEqual(first);
  await page.goto(`${page.url().split("#")[0]}#view=x&time=9_a&event=99999999&member=-1&theme=<b>`);
  await expect(page.locator("#panel h2")).toHaveText("Nothing selected");
  expect(problems).toEqual([]);
});

test("times have units, and a copy that fails says so", async ({ page }) => {
  await open(page, "minimized");
  for (const [end, text] of [["from", "250ms"], ["to", "0.3 s"]]) {
    await page.locator(`#time-${end}`).fill(text);
    await page.locator(`#time-${end}`).blur();
  }
  await expect.poll(() => range(page)).toEqual([0.25, 0.3]);
  await page.locator("#time-to").fill("soon");
  await page.locator("#time-to").press("Enter");
  await expect(page.locator("#time-to:invalid")).toHaveCount(1);
  await page.evaluate(() => Object.defineProperty(navigator, "clipboard", { value: undefined }));
  await page.locator("#replay + .copy").click();
  await expect(page.locator("#replay + .copy")).toContainText("selected");
  expect(await page.evaluate(() => getSelection().toString())).toContain("replay");
});
